package dev.rondo;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static dev.rondo.storage.WriteOutcome.NOT_APPLIED;
import static dev.rondo.storage.WriteOutcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardedErrors;
import dev.rondo.server.routing.peer.TransactionReply;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.WriteOutcome;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The outcome of every failure that a command can meet. A new class or kind of failure needs a row.
 * It may be NOT_APPLIED only if no place throws it after an effect: such a write is run again.
 */
final class WriteOutcomeTest {
  private static final String TABLE =
      """
      StoreException.UNREADABLE           NOT_APPLIED
      StoreException.DISK_FULL            NOT_APPLIED
      StoreException.TOO_LARGE            NOT_APPLIED
      StoreException.OVERLOADED           NOT_APPLIED
      StoreException.IO                   UNKNOWN
      StoreException.CORRUPT              UNKNOWN
      StoreException.CLOSED               UNKNOWN
      StoreException.LOCKED               UNKNOWN
      ClusterException.TOO_FEW_REPLICAS   NOT_APPLIED
      ClusterException.UNAVAILABLE        NOT_APPLIED
      ClusterException.OVERLOADED         NOT_APPLIED
      ClusterException.TIMEOUT            UNKNOWN
      UnansweredException                 UNKNOWN
      MovedException                      NOT_APPLIED
      TooLongException                    NOT_APPLIED
      LeaseEndedException                 NOT_APPLIED
      InDoubtException                    NOT_APPLIED
      NotOneRecordException               NOT_APPLIED
      WriteIntentException                NOT_APPLIED
      StartingException                   NOT_APPLIED
      LargeCommandException               NOT_APPLIED
      ConflictException                   NOT_APPLIED
      Fence$ClosedException               NOT_APPLIED
      TermCheck$UncertainException        NOT_APPLIED
      ExpiryDoubt$DisputedException       NOT_APPLIED
      ReplicaClient$UnreadableException   NOT_APPLIED
      GroupCommit$SplitException          NOT_APPLIED
      CommandException                    UNKNOWN
      InvalidValueException               NOT_APPLIED
      ReplyMemoryException                UNKNOWN
      ProtocolException                   UNKNOWN
      MalformedMessageException           UNKNOWN
      PlanRefusedException                UNKNOWN
      UndoRefusedException                UNKNOWN
      LuaFailure                          UNKNOWN
      BadPayloadException                 UNKNOWN
      UnsupportedRdbTypeException         UNKNOWN
      KeyLocks$KeyLockedException         UNKNOWN
      ClusterTransaction$Final            UNKNOWN
      RowOperations$ContentsNeeded        UNKNOWN
      """;

  private static final List<String> OFF_THE_WRITE_PATH =
      List.of("dev.rondo.server.tools", "dev.rondo.server.admin", "dev.rondo.server.config");

  /** What the constructors get; null for other types. */
  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.of(
          String.class,
          "ERR reason",
          long.class,
          0L,
          boolean.class,
          false,
          NodeId.class,
          new NodeId(1),
          WriteOutcome.class,
          UNKNOWN);

  /** An example of each failure that states its outcome, by the name of its row. */
  private static final Map<String, Throwable> CARRIERS = new TreeMap<>();

  private static final Map<String, WriteOutcome> OUTCOMES = new HashMap<>();

  static {
    new ClassFileImporter()
        .withImportOption(new ArchitectureTest.MainClasses()).importPackages("dev.rondo").stream()
            .filter(type -> type.isAssignableTo(nameMatching(".*Exception")))
            .filter(type -> OFF_THE_WRITE_PATH.stream().noneMatch(type.getName()::startsWith))
            .<Class<?>>map(type -> type.reflect())
            .filter(RuntimeException.class::isAssignableFrom)
            .filter(type ->
                !type.getProtectionDomain().equals(WriteOutcomeTest.class.getProtectionDomain()))
            .filter(type -> !Modifier.isAbstract(type.getModifiers()))
            .forEach(WriteOutcomeTest::add);
    CARRIERS.forEach((name, failure) -> OUTCOMES.put(name, WriteOutcome.of(failure)));
  }

  private static void add(Class<?> type) {
    String name = type.getName().substring(type.getPackageName().length() + 1);
    if (!WriteOutcome.Carrier.class.isAssignableFrom(type)) {
      OUTCOMES.put(name, UNKNOWN);
      return;
    }
    Constructor<?> simplest =
        Stream.of(type.getDeclaredConstructors())
            .min(Comparator.comparingInt(Constructor::getParameterCount))
            .orElseThrow();
    Object[] arguments = Stream.of(simplest.getParameterTypes()).map(ARGUMENTS::get).toArray();
    if (type == StoreException.class || type == ClusterException.class) {
      for (Object kind : simplest.getParameterTypes()[0].getEnumConstants()) {
        arguments[0] = kind;
        CARRIERS.put(name + "." + kind, create(simplest, arguments));
      }
    } else {
      CARRIERS.put(name, create(simplest, arguments));
    }
  }

  private static Throwable create(Constructor<?> constructor, Object[] arguments) {
    constructor.setAccessible(true);
    try {
      return (Throwable) constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(constructor + " " + Arrays.toString(arguments), e);
    }
  }

  @Test
  void everyFailureHasTheOutcomeOfItsRow() {
    List<String> rows = TABLE.lines().map(row -> row.replaceAll(" +", "=")).toList();
    List<String> found = OUTCOMES.entrySet().stream().map(Object::toString).toList();
    assertThat(found).filteredOn(row -> !rows.contains(row)).as("missing rows").isEmpty();
    assertThat(rows).filteredOn(row -> !found.contains(row)).as("wrong rows").isEmpty();
  }

  @Test
  void errorReplyHasNoDefaultOutcome() {
    assertThat(CommandException.class.getConstructors())
        .allMatch(each -> List.of(each.getParameterTypes()).contains(WriteOutcome.class));
    assertThat(CommandException.refusal("ERR no").outcome()).isEqualTo(NOT_APPLIED);
  }

  @Test
  void failureThatStatesNoOutcomeIsUnknownWhateverItsCause() {
    assertThat(WriteOutcome.of(new IllegalStateException(ClusterException.unavailable("no"))))
        .isEqualTo(UNKNOWN);
  }

  /** The last two have a code that suggests the other outcome. */
  static Stream<Throwable> failures() {
    return Stream.concat(
        CARRIERS.values().stream(),
        Stream.of(
            new IllegalStateException("a bug"),
            new CommandException("BUSY on both servers", UNKNOWN),
            new CommandException("TIMEOUT before the commit", NOT_APPLIED)));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void outcomeAndTextSurviveForwarding(Throwable failure) {
    CommandException error = ErrorReplies.replyOf(failure);
    byte[] reply = Bytes.of("-" + error.reply() + "\r\n");
    byte[] answer = ForwardedErrors.encode(reply, error.outcome());

    assertThat(ForwardedErrors.replyIn(answer)).isEqualTo(reply);
    assertThat(List.of(ForwardedErrors.failureIn(answer), ofTransaction(error)))
        .allMatch(received -> received.outcome() == WriteOutcome.of(failure))
        .allMatch(received -> received.reply().equals(error.reply()));
  }

  private static CommandException ofTransaction(CommandException error) {
    byte[] answer = ForwardReplyCodec.failed(error);
    return ((TransactionReply.Failed) TransactionReply.decode(answer)).error();
  }
}
