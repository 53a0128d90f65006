package io.apogeemq.rules;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.Slow;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The directions between modules and packages, as in docs/internals/architecture/layout.md. A change of
 * direction is a change of this test.
 */
@Slow
class ModuleRulesTest {
    private static final String TOOLS = "io.apogeemq.admin.";

    private static JavaClasses ours;

    @BeforeAll
    static void readClasses() {
        ours =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages("io.apogeemq");
    }

    @Test
    void commonDependsOnNothingButItselfSlf4jAndCompression() {
        classes()
                .that()
                .resideInAPackage("io.apogeemq.common..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.apogeemq.common..",
                        "java..",
                        "org.slf4j..",
                        "com.github.luben.zstd..",
                        "net.jpountz.lz4..")
                .check(ours);
    }

    @Test
    void storeKnowsNeitherNetworkNorJsonNorBroker() {
        classes()
                .that()
                .resideInAPackage("io.apogeemq.store..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.apogeemq.store..",
                        "io.apogeemq.common..",
                        "java..",
                        "com.sun.management..", // the JDK's own view of the machine's memory
                        "sun.misc..",
                        "sun.nio.ch..",
                        "org.slf4j..")
                .check(ours);
    }

    @Test
    void modulesUseEachOtherInTheAllowedDirectionsOnly() {
        forbid(
                "io.apogeemq.remoting..",
                "io.apogeemq.store..",
                "io.apogeemq.namesrv..",
                "io.apogeemq.broker..",
                "io.apogeemq.client..");
        forbid(
                "io.apogeemq.namesrv..",
                "io.apogeemq.store..",
                "io.apogeemq.broker..",
                "io.apogeemq.client..");
        forbid(
                "io.apogeemq.client..",
                "io.apogeemq.store..",
                "io.apogeemq.broker..",
                "io.apogeemq.namesrv..");
        forbid("io.apogeemq.broker..", "io.apogeemq.client..", "io.apogeemq.namesrv..");
        forbid(
                "io.apogeemq.grpc..",
                "io.apogeemq.store..",
                "io.apogeemq.broker..",
                "io.apogeemq.namesrv..",
                "io.apogeemq.client..");
    }

    @Test
    void grpcStaysInTheGatewayWhichOneClassStarts() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.grpc..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "com.google.protobuf..", "apache.rocketmq.v2..")
                .check(ours);
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.grpc..")
                .and()
                .doNotHaveSimpleName("GrpcStart")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.apogeemq.grpc..")
                .check(ours);
    }

    private static void forbid(String from, String... to) {
        noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(to)
                .check(ours);
    }

    @Test
    void nobodyDependsOnWhatIsBuiltFromAllModules() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.apogeemq.common..",
                        "io.apogeemq.remoting..",
                        "io.apogeemq.store..",
                        "io.apogeemq.namesrv..",
                        "io.apogeemq.broker..",
                        "io.apogeemq.grpc..",
                        "io.apogeemq.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.apogeemq.admin..",
                        "io.apogeemq.console..",
                        "io.apogeemq.http..",
                        "io.apogeemq.monitoring..",
                        "io.apogeemq.server..",
                        "io.apogeemq.logging..")
                .check(ours);
    }

    @Test
    void fastjsonStaysBehindOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.remoting.json..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alibaba.fastjson2..")
                .check(ours);
    }

    @Test
    void theClientsOptionalLibrariesStayBehindOnePackageThatNobodyNames() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.client.telemetry..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.micrometer..", "io.opentelemetry..", "io.apogeemq.client.telemetry..")
                .check(ours);
    }

    /** The client and the test kit log through the application's slf4j, and the kit bundles parts of most modules. */
    @Test
    void loggingUsesOnlyWhatSlf4jOneHas() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.logging..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.slf4j.spi..", "org.slf4j.event..")
                .orShould()
                .callMethodWhere(
                        target(owner(resideInAPackage("org.slf4j")))
                                .and(target(nameMatching("at[A-Z].*|.*(Level|Builder|ByKey)"))))
                .check(ours);
    }

    @Test
    void yamlStaysInThePackagesThatReadIt() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.apogeemq.broker.access..", "io.apogeemq.admin.*.metadata")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.snakeyaml..")
                .check(ours);
    }

    @Test
    void theAwsSdkStaysBehindOnePackageThatNobodyNames() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.s3..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("software.amazon..", "io.apogeemq.s3..")
                .check(ours);
    }

    @Test
    void ratisStaysBehindOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.apogeemq.namesrv.controller.raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(ours);
    }

    /** Every package counts by itself, so a package and one below it can form a cycle too. */
    @Test
    void packagesFormNoCycle() {
        slices().matching("io.apogeemq.(**)")
                .should()
                .beFreeOfCycles()
                // Generated from templates, and a page may show a part of any other.
                .ignoreDependency(
                        resideInAPackage("io.apogeemq.console.templates.."),
                        resideInAPackage("io.apogeemq.console.templates.."))
                .check(ours);
    }

    /** A folder counts with everything below it. */
    @Test
    void theBrokersFoldersFormNoCycle() {
        slices().matching("io.apogeemq.broker.(*)..").should().beFreeOfCycles().check(ours);
    }

    @Test
    void theBrokersFoldersKeepToTheLayersOfTheLayout() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/architecture/layout.md"));
        String table = page.substring(page.indexOf("| layer |"), page.indexOf("### grpc"));
        List<String> folders = new ArrayList<>();
        List<String> above = List.of();
        for (String row : table.strip().lines().skip(2).toList()) {
            String[] cells = row.split("\\|", -1);
            if (!cells[1].isBlank()) {
                above = List.copyOf(folders);
            }
            for (String name : cells[2].replaceAll("[` ]", "").split(",", -1)) {
                String folder = "io.apogeemq.broker." + name + "..";
                forbid(folder, above.toArray(String[]::new));
                folders.add(folder);
            }
        }
        classes()
                .that()
                .resideInAPackage("io.apogeemq.broker.*..")
                .should()
                .resideInAnyPackage(folders.toArray(String[]::new))
                .check(ours);
    }

    @Test
    void theLayersOfTheToolsUseOnlyThoseBelow() {
        List<String> above =
                new ArrayList<>(
                        List.of("io.apogeemq.console..", TOOLS + "cli..", TOOLS + "mqstore.."));
        for (String layer : List.of("operations", "diagnosis", "cluster", "output")) {
            forbid(TOOLS + layer + "..", above.toArray(String[]::new));
            forbid(TOOLS + layer + "..", "org.apache.commons.cli..");
            above.add(TOOLS + layer + "..");
        }
        forbid("io.apogeemq.console..", TOOLS + "cli..", TOOLS + "mqstore..");
        classes()
                .that()
                .resideInAPackage(TOOLS + ".")
                .should()
                .resideInAnyPackage(above.toArray(String[]::new))
                .check(ours);
    }

    @Test
    void operationsPrintNothing() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        TOOLS + "operations..", TOOLS + "diagnosis..", TOOLS + "cluster..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(PrintStream.class)
                .check(ours);
    }

    /** The survey of one group asks its members only what the brokers' answers leave open. */
    @Test
    void checksAndMqstoreMakeNoRequests() {
        noClasses()
                .that()
                .resideInAnyPackage(TOOLS + "diagnosis..", TOOLS + "mqstore..")
                .and()
                .haveNameNotMatching(".*[.](GroupSurvey|ConsumerExplainer|StoreTables)")
                .should()
                .callMethodWhere(target(owner(type(AdminClient.class).or(type(Inspections.class)))))
                .check(ours);
    }

    /** Only what the manual shows has to stay, and it shows nothing deprecated. */
    @Test
    void nothingIsDeprecated() {
        String reason = "what the manual does not show is deleted; exempt here what it shows";
        noClasses().should().beAnnotatedWith(Deprecated.class).because(reason).check(ours);
        noMembers().should().beAnnotatedWith(Deprecated.class).because(reason).check(ours);
    }

    @Test
    void thereIsNoMutableStaticState() {
        fields().that()
                .areStatic()
                .and()
                .doNotHaveModifier(JavaModifier.SYNTHETIC)
                .should()
                .beFinal()
                .check(ours);
    }
}
