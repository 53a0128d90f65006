package io.apogeemq.admin.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/**
 * Generates the scripts with which bash and zsh complete the commands and options of mqadmin. They run
 * no program, so a key press costs no JVM.
 *
 * <p>Threads: immutable.
 */
final class Completion {
    private static final String BASH =
            """
            # Completion of mqadmin. In ~/.bashrc: eval "$(mqadmin completion bash)"
            _mqadmin() {
                local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}
                local commands=%s words= valued= files=--context at=1
                [ "${COMP_WORDS[1]}" = --context ] && [ "$COMP_CWORD" -gt 1 ] && at=3
                if [ "$COMP_CWORD" -eq $at ]; then
                    words="$commands help completion --context --version"
                else
                    case ${COMP_WORDS[at]} in
                        help) [ "$COMP_CWORD" -eq $((at + 1)) ] && words=$commands ;;
                        completion) [ "$COMP_CWORD" -eq $((at + 1)) ] && words='bash zsh' ;;
            %s
                    esac
                fi
                COMPREPLY=()
                if [ "$before" = --output ]; then
                    words='text json'
                elif [[ " $files " == *" $before "* ]]; then
                    compopt -o default 2>/dev/null
                    return 0
                elif [[ " $valued " == *" $before "* ]]; then
                    return 0
                fi
                COMPREPLY=($(compgen -W "$words" -- "$word"))
                return 0
            }
            complete -F _mqadmin mqadmin
            """;
    private static final String ZSH =
            """
            #compdef mqadmin
            # Completion of mqadmin. In ~/.zshrc, after compinit: eval "$(mqadmin completion zsh)"
            _mqadmin() {
                local -a known=(
            %s
                )
                if [[ $words[2] == --context ]] && (( CURRENT > 2 )); then
                    (( CURRENT == 3 )) && { _files; return }
                    shift 2 words
                    (( CURRENT -= 2 ))
                fi
                if (( CURRENT == 2 )); then
                    known+=('help:explain a command' 'completion:print a script for a shell' '--context:choose a cluster' '--version:print the version')
                    _describe command known
                    return
                fi
                shift words
                (( CURRENT-- ))
                case $words[1] in
                    help) (( CURRENT == 2 )) && _describe command known ;;
                    completion) (( CURRENT == 2 )) && compadd bash zsh ;;
            %s
                esac
            }
            if [[ $funcstack[1] == _mqadmin ]]; then
                _mqadmin "$@" # loaded from a file in $fpath
            else
                compdef _mqadmin mqadmin
            fi
            """;

    private final List<Command> commands;
    private final Function<Command, Options> options;

    /** @param options all options of a command, with the common ones */
    Completion(List<Command> commands, Function<Command, Options> options) {
        this.commands = commands;
        this.options = options;
    }

    /** The script for a shell; empty if there is none for it. */
    Optional<String> script(String shell) {
        return switch (shell) {
            case "bash" ->
                    Optional.of(
                            BASH.formatted(
                                    quoted(each(Command::name, " ")), each(this::bashCase, "\n")));
            case "zsh" ->
                    Optional.of(
                            ZSH.formatted(
                                    each(
                                            it ->
                                                    "        "
                                                            + quoted(
                                                                    it.name() + ":" + it.purpose()),
                                            "\n"),
                                    each(this::zshCase, "\n")));
            default -> Optional.empty();
        };
    }

    private String each(Function<Command, String> text, String separator) {
        return commands.stream().map(text).collect(Collectors.joining(separator));
    }

    private String bashCase(Command command) {
        return "            "
                + command.name()
                + ") words="
                + names(command, option -> true)
                + " valued="
                + names(command, Option::hasArg)
                + " files="
                + names(command, Completion::takesFile)
                + " ;;";
    }

    private String names(Command command, Predicate<Option> wanted) {
        return quoted(
                options.apply(command).getOptions().stream()
                        .filter(wanted)
                        .flatMap(it -> spellings(command, it).stream())
                        .collect(Collectors.joining(" ")));
    }

    private String zshCase(Command command) {
        StringBuilder text = new StringBuilder("        " + command.name() + ") _arguments");
        for (Option option : options.apply(command).getOptions()) {
            String value =
                    !option.hasArg() ? "" : ":" + option.getLongOpt() + ":" + zshValues(option);
            String meaning = option.getDescription().replaceAll("[\\[\\]\\\\:]", "\\\\$0");
            for (String name : spellings(command, option)) {
                text.append(" \\\n            ")
                        .append(
                                quoted(
                                        "("
                                                + String.join(" ", spellings(command, option))
                                                + ")"
                                                + name
                                                + "["
                                                + meaning
                                                + "]"
                                                + value));
            }
        }
        return text + " ;;";
    }

    private static String zshValues(Option option) {
        if (option.getLongOpt().equals("output")) {
            return "(text json)";
        }
        return takesFile(option) ? "_files" : " ";
    }

    private static List<String> spellings(Command command, Option option) {
        List<String> names = new ArrayList<>();
        if (option.getOpt() != null) {
            names.add("-" + option.getOpt());
        }
        names.add("--" + option.getLongOpt());
        OptionAliases.of(option, command.options()).ifPresent(names::add);
        return names;
    }

    private static boolean takesFile(Option option) {
        return option.hasArg()
                && option.getLongOpt()
                        .matches(
                                "(?i).*(file|filename|path|dir|directory|folder|context|certificates)");
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
