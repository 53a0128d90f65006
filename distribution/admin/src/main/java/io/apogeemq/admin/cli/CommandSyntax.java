package io.apogeemq.admin.cli;

import java.util.List;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;
import org.apache.commons.cli.Options;

/**
 * Collects the purpose, options and examples of a command. {@link OptionTexts} has the kinds of options.
 *
 * @param <B> the subclass itself, which ends the command with its action
 */
public abstract class CommandSyntax<B extends CommandSyntax<B>> {
    protected final Options options = new Options();
    protected String purpose;
    protected List<String> examples = List.of();

    public B purpose(String text) {
        purpose = text;
        return self();
    }

    public B required(String shortName, String longName, String meaning) {
        return with(OptionTexts.required(shortName, longName, meaning));
    }

    public B value(String shortName, String longName, String meaning) {
        return with(OptionTexts.value(shortName, longName, meaning));
    }

    public B value(String longName, String meaning) {
        return with(OptionTexts.value(longName, meaning));
    }

    public B repeatable(String longName, String meaning) {
        return with(OptionTexts.repeatable(OptionTexts.value(longName, meaning)));
    }

    public B flag(String shortName, String longName, String meaning) {
        return with(OptionTexts.flag(shortName, longName, meaning));
    }

    public B with(Option option) {
        options.addOption(option);
        return self();
    }

    public B with(OptionGroup alternatives) {
        options.addOptionGroup(alternatives);
        return self();
    }

    /** Options that exclude each other. */
    public B atMostOneOf(Option... alternatives) {
        return with(OptionTexts.atMostOneOf(alternatives));
    }

    public B with(Options shared) {
        options.addOptions(shared);
        return self();
    }

    public B examples(String... arguments) {
        examples = List.of(arguments);
        return self();
    }

    @SuppressWarnings("unchecked")
    private B self() {
        return (B) this;
    }
}
