package io.apogeemq.compare.load;

import io.apogeemq.compare.method.Side;
import java.io.Serializable;

/** The declaration of a load, which is the same for both sides. */
public interface Load extends Serializable {
    String description();

    Contents contents();

    /** Connects its clients. */
    Side open(Target target) throws Exception;
}
