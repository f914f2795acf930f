package dev.rondo;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.tools.cli.RondoCli;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Which code may use which, over the main classes of all modules ({@code node} sees them all). */
@AnalyzeClasses(packages = "dev.rondo", importOptions = ArchitectureTest.MainClasses.class)
final class ArchitectureTest {

  private static final String MAY_USE = "<p>In this module it may use";
  private static final String RESP = "dev.rondo.resp..";
  private static final String STORAGE = "dev.rondo.storage..";
  private static final String ROCKSDB = "dev.rondo.storage.table..";
  private static final String CLUSTER_ROOT = "dev.rondo.cluster";
  private static final String CLUSTER = "dev.rondo.cluster..";
  private static final String TLS = "dev.rondo.server.edge.tls..";
  private static final String CLUSTER_NETTY = "dev.rondo.cluster.network.netty..";
  private static final String MAIN = "dev.rondo.server";
  private static final String SERVER = "dev.rondo.server..";
  private static final String SERVER_NET = "dev.rondo.server.edge.net..";
  private static final String CLIENT = "dev.rondo.server.tools.client..";
  private static final String CLI = "dev.rondo.server.tools.cli..";

  private static final String TOOLS = "dev.rondo.server.tools..";

  /** Packages of the server that only hold other packages. */
  private static final Set<String> GROUPS = Set.of("redis", "edge", "keyspace", "admin", "tools");

  /** Packages of the cluster that only hold other packages. */
  private static final Set<String> CLUSTER_GROUPS =
      Set.of("membership", "placement", "request", "data", "repair", "network");

  /** Like the module's root package, these are open to all packages of the cluster. */
  private static final Set<String> OPEN_TO_CLUSTER =
      Set.of("dev.rondo.cluster.async", "dev.rondo.cluster.upgrade");

  /** The server's layers, the highest first. Packages in the same layer do not use each other. */
  private static final List<List<String>> SERVER_LAYERS =
      List.of(
          List.of("tools", "node"),
          List.of("admin"),
          List.of("edge", "routing"),
          List.of("keyspace"),
          List.of("command"),
          List.of("session"),
          List.of("acl", "config"),
          List.of("audit", "metadata"),
          List.of("redis", "json", "process"));

  /** The cluster's layers, in the same form. */
  private static final List<List<String>> CLUSTER_LAYERS =
      List.of(
          List.of("node"),
          List.of("placement"),
          List.of("region"),
          List.of("request", "repair"),
          List.of("time"),
          List.of("data"),
          List.of("membership", "ring"),
          List.of("network"),
          List.of("async", "upgrade"));

  @ArchTest
  static final ArchRule everyClassIsInAModule =
      classes().should().resideInAnyPackage(RESP, STORAGE, CLUSTER, SERVER);

  @ArchTest
  static final ArchRule everyPackageIsNullMarked =
      classes()
          .should(be(inANullMarkedPackage()))
          .because("a package without @NullMarked is not checked for null");

  @ArchTest static final ArchRule respKnowsNoSibling = mayNotKnow(RESP, STORAGE, CLUSTER, SERVER);

  @ArchTest
  static final ArchRule storageKnowsNoSibling = mayNotKnow(STORAGE, RESP, CLUSTER, SERVER);

  @ArchTest static final ArchRule clusterKnowsOnlyStorage = mayNotKnow(CLUSTER, RESP, SERVER);

  @ArchTest
  static void serverUsesOnlyLowerLayers(JavaClasses classes) {
    checkLayers(classes, MAIN, SERVER_LAYERS);
  }

  @ArchTest
  static final ArchRule mainIsAboveAllLayers =
      noClasses().that().resideOutsideOfPackage(MAIN).should().dependOnClassesThat(areIn(MAIN));

  @ArchTest
  static void clusterUsesOnlyLowerLayers(JavaClasses classes) {
    checkLayers(classes, CLUSTER_ROOT, CLUSTER_LAYERS);
  }

  @ArchTest
  static final ArchRule clusterRootIsBelowAllLayers =
      noClasses()
          .that()
          .resideInAPackage(CLUSTER_ROOT)
          .should()
          .dependOnClassesThat(areIn(CLUSTER).and(not(areIn(CLUSTER_ROOT))));

  /** The layers leave the packages within one group, such as {@code admin}, to this rule. */
  @ArchTest
  static void serverGroupsHaveNoCycles(JavaClasses classes) {
    for (String group : GROUPS) {
      slices().matching(inServer(group + ".(*)")).should().beFreeOfCycles().check(classes);
    }
  }

  @ArchTest
  static final ArchRule routingHasNoCycles =
      slices()
          .matching("dev.rondo.server.(**)")
          .that(describe("are in routing", slice -> slice.getNamePart(1).startsWith("routing")))
          .should()
          .beFreeOfCycles();

  @ArchTest
  static final ArchRule handlersDoNotKnowTheDispatcher =
      noClasses()
          .that()
          .resideInAPackage(inServer("command"))
          .and()
          .resideOutsideOfPackage(Dispatcher.class.getPackageName())
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Dispatcher.class)
          .because("the dispatcher calls them, and they see it only as a CommandContext");

  @ArchTest
  static final ArchRule onlyToolsUseTheirLibraries =
      noClasses()
          .that()
          .resideOutsideOfPackage(TOOLS)
          .should()
          .dependOnClassesThat(areIn("picocli..", "com.moilioncircle.."));

  /** The layers leave the packages within one folder, such as {@code request}, to this rule. */
  @ArchTest
  static final ArchRule clusterHasNoCycles =
      slices().matching("dev.rondo.cluster.(**)").should().beFreeOfCycles();

  /** The tools' client speaks to servers through Netty's Redis codec. */
  @ArchTest
  static final ArchRule nettyStaysAtTheEdges =
      noClasses()
          .that()
          .resideOutsideOfPackages(RESP, SERVER_NET, TLS, CLUSTER_NETTY, CLIENT)
          .should()
          .dependOnClassesThat(areIn("io.netty.."));

  @ArchTest
  static final ArchRule onlyBackupsUseTheAwsSdkAndAge =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.rondo.server.admin.backup")
          .should()
          .dependOnClassesThat(areIn("software.amazon..", "com.exceptionfactory.."));

  @ArchTest
  static final ArchRule zstdStaysInItsPackage =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.rondo.storage.compression..")
          .should()
          .dependOnClassesThat(areIn("com.github.luben.."));

  @ArchTest
  static final ArchRule rocksDbStaysInItsPackage =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROCKSDB)
          .should()
          .dependOnClassesThat(areIn("org.rocksdb.."));

  @ArchTest
  static final ArchRule clusterLogicIsGivenItsWorld =
      noClasses()
          .that(clusterLogic())
          .should()
          .dependOnClassesThat(threadsSocketsOrFiles())
          .orShould()
          .accessTargetWhere(target(ambientTimeOrRandomness()))
          .because("the same code runs on real nodes and inside the simulator");

  /**
   * Besides the sleeper, two classes park briefly: an event loop for its poll interval, and a
   * contended spin lock.
   */
  @ArchTest
  static final ArchRule nobodySleeps =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.(bulk\\.Sleeper|net\\.CoalescedIo|memory\\.Latch)")
          .should()
          .accessTargetWhere(target(sleep()))
          .because("a scheduler or a sleeper waits, and a test can drive it");

  @ArchTest
  static final ArchRule theSleeperIsInjected =
      noClasses()
          .that()
          .doNotBelongToAnyOf(Sleeper.class, RondoCli.class)
          .should()
          .accessField(Sleeper.class, "SYSTEM");

  /** Error Prone then checks all accesses. ArchUnit sees synchronized methods, but not blocks. */
  @ArchTest
  static final ArchRule guardedFieldsNameTheirLock =
      fields()
          .that(
              describe(
                  "are assigned by a synchronized method of their class",
                  ArchitectureTest::isSetUnderLock))
          .and()
          .doNotHaveModifier(JavaModifier.VOLATILE)
          .should()
          .beAnnotatedWith(GuardedBy.class);

  @ArchTest
  static void nothingOutlivesTheReleaseThatItServes(JavaClasses classes) {
    assertThat(ClusterVersion.PREVIOUS).isEqualTo(ClusterVersion.CURRENT - 1);
    assertThat(Feature.values()).noneMatch(feature -> feature.isIn(ClusterVersion.PREVIOUS));
    assertThat(classes.stream().flatMap(type -> type.getFields().stream()))
        .filteredOn(field -> field.isAnnotatedWith(KeptFor.class))
        .allMatch(
            field -> field.getAnnotationOfType(KeptFor.class).version() == ClusterVersion.PREVIOUS);
  }

  @ArchTest
  static final ArchRule loggingGoesThroughSlf4j =
      noClasses().should().dependOnClassesThat(areIn("java.util.logging.."));

  @ArchTest
  static final ArchRule onlyTheCommandLinePrints =
      noClasses().that().resideOutsideOfPackage(CLI).should(ACCESS_STANDARD_STREAMS);

  /** The last paragraph of a package's page is the rule, for the packages below it, too. */
  @ArchTest
  static void packagesUseOnlyWhatTheirPagesAllow(JavaClasses classes) throws IOException {
    for (JavaPackage module : classes.getPackage("dev.rondo").getSubpackages()) {
      for (JavaPackage user : partsOf(module)) {
        Path page = pageOf(module, user);
        String text = Files.readString(page);
        assertThat(text).as("%s", page).contains(MAY_USE);
        String allowed = text.substring(text.indexOf(MAY_USE));
        String[] forbidden =
            partsOf(module).stream()
                .filter(other ->
                    !other.equals(user)
                        && !OPEN_TO_CLUSTER.contains(other.getName())
                        && !allowed.contains(" " + other.getRelativeName() + "}"))
                .map(other -> other.getName() + "..")
                .toArray(String[]::new);
        mayNotKnow(user.getName() + "..", forbidden)
            .because(page + " does not name them")
            .check(classes);
      }
    }
  }

  /** The sources are in the module's directory or, for the server, in one directly below it. */
  private static Path pageOf(JavaPackage module, JavaPackage part) throws IOException {
    String page = "src/main/java/" + part.getName().replace('.', '/') + "/package-info.java";
    try (Stream<Path> directories = Files.walk(WorkingTree.resolve(module.getRelativeName()), 1)) {
      return directories
          .map(directory -> directory.resolve(page))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new AssertionError(page + " is missing"));
    }
  }

  private static void checkLayers(JavaClasses classes, String root, List<List<String>> layers) {
    Set<String> notBelow = new HashSet<>();
    for (List<String> layer : layers) {
      notBelow.addAll(layer);
      for (String user : layer) {
        String[] forbidden =
            notBelow.stream()
                .filter(other -> !other.equals(user))
                .map(other -> root + "." + other + "..")
                .toArray(String[]::new);
        if (forbidden.length > 0) {
          mayNotKnow(root + "." + user + "..", forbidden).check(classes);
        }
      }
    }
    assertThat(classes.getPackage(root).getSubpackages())
        .extracting(JavaPackage::getRelativeName)
        .as("every package has a layer")
        .containsExactlyInAnyOrderElementsOf(notBelow);
  }

  private static List<JavaPackage> partsOf(JavaPackage module) {
    Set<String> groups = module.getRelativeName().equals("cluster") ? CLUSTER_GROUPS : GROUPS;
    return module.getSubpackages().stream()
        .flatMap(part ->
            groups.contains(part.getRelativeName())
                ? part.getSubpackages().stream()
                : Stream.of(part))
        .toList();
  }

  private static boolean isSetUnderLock(JavaField field) {
    return field.getAccessesToSelf().stream()
        .anyMatch(access ->
            access.getAccessType() == JavaFieldAccess.AccessType.SET
                && access.getOriginOwner().equals(field.getOwner())
                && access.getOrigin().getModifiers().contains(JavaModifier.SYNCHRONIZED));
  }

  private static String inServer(String name) {
    return MAIN + "." + name + "..";
  }

  private static ArchRule mayNotKnow(String module, String... others) {
    return noClasses().that().resideInAPackage(module).should().dependOnClassesThat(areIn(others));
  }

  /** Matches the patterns once for each package, instead of once for each dependency. */
  private static DescribedPredicate<JavaClass> areIn(String... packages) {
    DescribedPredicate<JavaClass> patterns = resideInAnyPackage(packages);
    Map<String, Boolean> known = new HashMap<>();
    return describe(
        patterns.getDescription(),
        type -> known.computeIfAbsent(type.getPackageName(), _ -> patterns.test(type)));
  }

  private static DescribedPredicate<JavaClass> inANullMarkedPackage() {
    return describe(
        "in a package whose package-info.java says @NullMarked",
        type -> type.getPackage().isAnnotatedWith(NullMarked.class));
  }

  private static DescribedPredicate<JavaClass> clusterLogic() {
    return resideInAPackage(CLUSTER)
        .and(not(resideInAPackage(CLUSTER_NETTY)))
        .as("are the cluster's logic");
  }

  private static DescribedPredicate<JavaClass> threadsSocketsOrFiles() {
    Set<String> types =
        Set.of(
            "java.lang.Thread",
            "java.util.Timer",
            "java.util.concurrent.Executors",
            "java.util.concurrent.ForkJoinPool",
            "java.util.concurrent.ScheduledThreadPoolExecutor",
            "java.util.concurrent.ThreadPoolExecutor",
            "java.io.File",
            "java.io.FileInputStream",
            "java.io.FileOutputStream",
            "java.io.RandomAccessFile");
    DescribedPredicate<JavaClass> named =
        describe("threads or files", type -> types.contains(type.getName()));
    return areIn("java.net..", "java.nio.channels..", "java.nio.file..")
        .or(named)
        .as("are threads, sockets or files");
  }

  private static DescribedPredicate<AccessTarget> ambientTimeOrRandomness() {
    Set<String> members =
        Set.of(
            "java.lang.Math.random",
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.time.Clock.systemDefaultZone",
            "java.time.Clock.systemUTC",
            "java.time.Instant.now",
            "java.time.InstantSource.system",
            "java.util.UUID.randomUUID",
            "java.util.random.RandomGenerator.getDefault");
    Set<String> owners =
        Set.of(
            "java.security.SecureRandom",
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.util.concurrent.ThreadLocalRandom");
    return describe(
        "is the ambient clock or a source of randomness of one's own",
        member -> members.contains(nameOf(member)) || owners.contains(member.getOwner().getName()));
  }

  private static DescribedPredicate<AccessTarget> sleep() {
    Set<String> members =
        Set.of(
            "java.lang.Thread.sleep",
            "java.util.concurrent.TimeUnit.sleep",
            "java.util.concurrent.locks.LockSupport.parkNanos",
            "java.util.concurrent.locks.LockSupport.parkUntil");
    String timedLatch = "java.util.concurrent.CountDownLatch.await(long";
    return describe(
        "is a sleep",
        member -> members.contains(nameOf(member)) || member.getFullName().startsWith(timedLatch));
  }

  private static String nameOf(AccessTarget member) {
    return member.getOwner().getName() + "." + member.getName();
  }

  /** Leaves out the tests, wherever the build puts them. */
  static final class MainClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
      // The tests of another module come as a directory or, once they are packaged, as a jar.
      return !location.contains("/test-classes/") && !location.contains("tests.jar");
    }
  }
}
