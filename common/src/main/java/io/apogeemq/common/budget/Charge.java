package io.apogeemq.common.budget;

/** Memory that an account has taken. Whoever removes the thing that it pays for releases it, once. */
public record Charge(Account payer, Holding holding, long bytes) {
    public void release() {
        payer.giveBack(holding, bytes);
    }
}
