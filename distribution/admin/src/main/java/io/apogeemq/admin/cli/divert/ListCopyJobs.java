package io.apogeemq.admin.cli.divert;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.CopyJobs;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyJobList;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import java.io.PrintStream;
import java.util.Locale;

/** Shows the copy jobs of a master and what it keeps for those of others, and ends one that its own command can't reach. */
public final class ListCopyJobs {
    private ListCopyJobs() {}

    public static Command command() {
        return Command.named("copyJobs", Subject.SCALING)
                .changesWhatItNames()
                .destructiveWith("forget", "release")
                .purpose("show the copy jobs of a broker, and the log that it keeps for others")
                .required("b", "brokerAddr", "address of a master")
                .atMostOneOf(
                        OptionTexts.value("x", "stop", "stop the job of this name"),
                        OptionTexts.value(
                                "forget",
                                "give up what the stopped job of this name has not copied"),
                        OptionTexts.value(
                                "release",
                                "keep no log for the job of this name, whose own broker is gone"))
                .examples("-b 127.0.0.1:10911")
                .runs(ListCopyJobs::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String address = arguments.require("brokerAddr");
        CopyJobs jobs = call.admin().copyJobs();
        arguments.text("stop").ifPresent(name -> jobs.stop(address, known(jobs, address, name)));
        arguments
                .text("forget")
                .ifPresent(name -> jobs.forget(address, known(jobs, address, name)));
        arguments.text("release").ifPresent(name -> release(jobs, address, name));
        var all = new CopyJobList(jobs.list(address), jobs.holds(address));
        call.answer(all, out -> print(all, out));
    }

    private static String known(CopyJobs jobs, String address, String name) {
        return jobs.status(address, name).orElseThrow(() -> unknown("job", name)).order().name();
    }

    private static void release(CopyJobs jobs, String address, String name) {
        if (jobs.holds(address).stream().noneMatch(hold -> hold.job().equals(name))) {
            throw unknown("hold for a job", name);
        }
        jobs.release(address, name);
    }

    private static CommandFailed unknown(String what, String name) {
        return new CommandFailed(
                "the broker has no "
                        + what
                        + " named '"
                        + name
                        + "'; without options the command lists them");
    }

    private static void print(CopyJobList all, PrintStream out) {
        if (all.jobs().isEmpty() && all.holds().isEmpty()) {
            out.println("no copy jobs");
        }
        all.jobs().forEach(job -> out.println(job.order().name() + ": " + words(job)));
        for (CopyHold hold : all.holds()) {
            out.println(
                    hold.job()
                            + ": holds topic '"
                            + hold.topic()
                            + "' for broker '"
                            + hold.targetBroker()
                            + "'");
        }
    }

    static String words(CopyStatus job) {
        return job.state().name().toLowerCase(Locale.ROOT)
                + ", "
                + job.copied()
                + " copied, "
                + job.remaining()
                + " left"
                + (job.problem().isEmpty() ? "" : ": " + job.problem());
    }
}
