package io.apogeemq.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/** Headers whose number is limited. The codec limits only their bytes, and two bytes become a hundred. */
final class FewHeaders extends DefaultHttpHeaders {
    static final HttpHeadersFactory FACTORY =
            new HttpHeadersFactory() {
                @Override
                public HttpHeaders newHeaders() {
                    return new FewHeaders();
                }

                @Override
                public HttpHeaders newEmptyHeaders() {
                    return new FewHeaders();
                }
            };

    @Override
    public HttpHeaders add(CharSequence name, Object value) {
        if (size() == HttpLimits.MAX_HEADERS) {
            throw new TooLongHttpHeaderException();
        }
        return super.add(name, value);
    }
}
