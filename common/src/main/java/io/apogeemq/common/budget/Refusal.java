package io.apogeemq.common.budget;

/**
 * Which limit was met, and by whom.
 *
 * @param isOfPool whether it is the limit of all kinds together
 */
public record Refusal(Holding holding, Limit limit, boolean isOfPool, String owner) {
    /** For the peer; it tells nothing about others. Clients know the first words as a reason to try again. */
    public String text() {
        String who =
                switch (limit) {
                    case CONNECTION -> "this connection of " + owner + " has used up its share of";
                    case USER -> owner + " has used up its share of";
                    case SERVER -> "the server has used up";
                };
        return "[OVERLOAD]system busy: "
                + who
                + (isOfPool ? " the memory for clients, and gets none for " : " the memory for ")
                + holding.text()
                + "; use fewer, try again later, or give the server a larger "
                + (holding.memory() == Holding.Memory.DIRECT ? "-XX:MaxDirectMemorySize" : "-Xmx");
    }
}
