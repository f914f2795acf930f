package dev.rondo.server.admin.console;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.acl.Account;
import dev.rondo.server.admin.census.ClusterKeys;
import dev.rondo.server.admin.census.Prefixes;
import dev.rondo.server.admin.clustermetadata.EventList;
import dev.rondo.server.admin.doctor.Activity;
import dev.rondo.server.admin.doctor.Activity.SlowCommand;
import dev.rondo.server.admin.doctor.Agreement;
import dev.rondo.server.admin.doctor.Doctor;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.Histories;
import dev.rondo.server.admin.doctor.History;
import dev.rondo.server.admin.doctor.Inquiry;
import dev.rondo.server.admin.doctor.KeyText;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.SlotReplicas;
import dev.rondo.server.admin.doctor.Survey;
import dev.rondo.server.admin.doctor.Topic;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The JSON that the web pages show. Each method waits for other nodes for {@link
 * Inquiry#PATIENCE_MILLIS} at most, and shows those that have answered. Thread-safe.
 */
public final class ConsoleApi {
  private final Doctor doctor;
  private final Inquiry inquiry;
  private final Histories histories;
  private final EventList events;
  private final ConsoleAccess access;

  /**
   * The overview.
   *
   * @param figures by the id of each node that answered
   * @param change the kind of the change of the ring; null for none
   * @param plan that change in words, with its nodes
   * @param commandOptions what the command of a finding needs to connect
   */
  public record Overview(
      Verdict verdict,
      Map<String, Stats> figures,
      @Nullable String change,
      @Nullable String plan,
      List<String> commandOptions) {}

  /** The facts of a node that every user may see. */
  public record Stats(
      String version,
      long uptimeMillis,
      long keys,
      long clients,
      long storedBytes,
      @Nullable Long backupMillis,
      Facts.Disk disk,
      List<Facts.Hints> hints,
      Facts.@Nullable Leases leases,
      Facts.@Nullable Repair repair,
      Facts.@Nullable Move move,
      Facts.Background background) {}

  /**
   * The answers of several nodes.
   *
   * @param answers by the id of each node that answered
   * @param missing the ids of the others
   */
  public record Answers<T>(Map<String, T> answers, List<String> missing) {}

  /**
   * The details of a key.
   *
   * @param replicas their ids, in the order of the preference list
   * @param agreement one sentence, as {@code rondo key} prints it
   */
  public record KeyDetails(
      long slot, List<String> replicas, String agreement, Map<String, Activity.Copy> copies) {}

  /**
   * The keys of the cluster by prefix.
   *
   * @param readsAll whether the user may read every key
   * @param missing the ids of the nodes that did not answer
   */
  public record KeyGroups(ClusterKeys census, boolean readsAll, List<String> missing) {}

  public ConsoleApi(
      Doctor doctor, Inquiry inquiry, Histories histories, EventList events, ConsoleAccess access) {
    this.histories = histories;
    this.events = events;
    this.doctor = doctor;
    this.inquiry = inquiry;
    this.access = access;
  }

  Overview overview(ApiRequest request) {
    boolean showsWho = access.maySeeWho(access.account(request));
    doctor.refresh().join();
    Survey survey = doctor.survey();
    Map<String, Stats> figures = new HashMap<>();
    survey
        .facts()
        .forEach((node, its) ->
            figures.put(
                node.toString(),
                new Stats(
                    its.version(),
                    its.uptimeMillis(),
                    its.keys(),
                    its.clients(),
                    its.memory().storedBytes(),
                    its.backupMillis(),
                    its.disk(),
                    its.hints(),
                    its.leases(),
                    its.repair(),
                    its.move(),
                    its.background())));
    Layout.Change change = survey.layout().change();
    return new Overview(
        Verdict.of(survey, showsWho),
        figures,
        change == null ? null : change.kind(),
        survey.layout().describeChange(Layout.Node::label).orElse(null),
        access.commandOptions());
  }

  SlotReplicas ring(ApiRequest request) {
    access.account(request);
    return SlotReplicas.of(doctor.layout());
  }

  Answers<History.Samples> history(ApiRequest request) {
    access.account(request);
    long after = request.number("after", Long.MAX_VALUE);
    Answers<History.Samples> all = new Answers<>(new LinkedHashMap<>(), new ArrayList<>());
    histories
        .refresh(doctor.layout())
        .forEach((node, hasAnswered) -> {
          if (!hasAnswered.join()) {
            all.missing().add(node.toString());
          }
          all.answers().put(node.toString(), histories.of(node).after(after));
        });
    return all;
  }

  /** Events name users and settings, so they need the right to run ACL LOG. */
  Map<String, List<EventList.Event>> events(ApiRequest request) {
    access.mayRun(request, "ACL", "LOG");
    return Map.of("events", events.all());
  }

  Answers<Activity.Keys> keys(ApiRequest request) {
    Predicate<String> isVisible = keysOf(access.mayRun(request, "HOTSPOTS"));
    return askAll(
        Topic.KEYS,
        List.of(),
        Activity.Keys.class,
        keys ->
            new Activity.Keys(
                keys.hot().stream().filter(hot -> isVisible.test(hot.key())).toList(),
                keys.large().stream().filter(large -> isVisible.test(large.key())).toList()));
  }

  /** A user sees a group if its pattern, such as {@code shop:*}, is a key that they may read. */
  KeyGroups prefixes(ApiRequest request) {
    Predicate<String> isVisible = keysOf(access.mayRun(request, "HOTSPOTS"));
    return census(prefix -> isVisible.test(prefix + "*"));
  }

  /** The number of all keys, which every user may see. */
  KeyGroups count(ApiRequest request) {
    access.account(request);
    return census(_ -> false);
  }

  private KeyGroups census(Predicate<String> isVisible) {
    Answers<Prefixes> all = askAll(Topic.CENSUS, List.of(), Prefixes.class, result -> result);
    return new KeyGroups(
        ClusterKeys.of(all.answers().values(), isVisible), isVisible.test(""), all.missing());
  }

  Answers<Activity.SlowCommands> slowCommands(ApiRequest request) {
    Account account = access.mayRun(request, "SLOWLOG", "GET");
    Predicate<String> isVisible = keysOf(account);
    boolean showsWho = access.maySeeWho(account);
    return askAll(
        Topic.SLOW,
        List.of(),
        Activity.SlowCommands.class,
        all ->
            new Activity.SlowCommands(
                all.commands().stream()
                    .map(slow ->
                        new SlowCommand(
                            slow.timeMillis(),
                            slow.micros(),
                            slow.command(),
                            slow.keys().stream().filter(isVisible).toList(),
                            showsWho ? slow.client() : "",
                            showsWho ? slow.clientName() : "",
                            slow.stages()))
                    .toList()));
  }

  Answers<Activity.Clients> clients(ApiRequest request) {
    boolean showsWho = access.maySeeWho(access.mayRun(request, "CLIENT", "LIST"));
    return askAll(
        Topic.CLIENTS,
        List.of(),
        Activity.Clients.class,
        clients -> showsWho ? clients : clients.withoutCommands());
  }

  KeyDetails key(ApiRequest request) {
    byte[] key = KeyText.parse(request.text("key"));
    access.mayInspect(request, key);
    long database = request.number("database", access.databases() - 1L);
    int slot = Slots.of(key);
    Layout layout = doctor.layout();
    List<NodeId> replicas =
        layout.ranges().stream()
            .filter(range -> range.first() <= slot && slot <= range.last())
            .flatMap(range -> range.replicas().stream())
            .toList();
    Map<String, Activity.Copy> copies =
        ask(
                layout.nodes().stream().filter(node -> replicas.contains(node.id())).toList(),
                Topic.KEY,
                List.of(Long.toString(database), KeyText.of(key)),
                Activity.Copy.class,
                copy -> copy)
            .answers();
    return new KeyDetails(
        slot,
        replicas.stream().map(NodeId::toString).toList(),
        Agreement.of(copies.values().stream().map(Activity.Copy::fields).toList(), replicas.size()),
        copies);
  }

  private static Predicate<String> keysOf(Account account) {
    return key -> account.mayRead(KeyText.parse(key));
  }

  private <T extends Record> Answers<T> askAll(
      Topic topic, List<String> arguments, Class<T> type, UnaryOperator<T> visiblePart) {
    return ask(doctor.layout().nodes(), topic, arguments, type, visiblePart);
  }

  private <T extends Record> Answers<T> ask(
      List<Layout.Node> nodes,
      Topic topic,
      List<String> arguments,
      Class<T> type,
      UnaryOperator<T> visiblePart) {
    Map<String, CompletableFuture<Optional<T>>> asked = new LinkedHashMap<>();
    for (Layout.Node node : nodes) {
      asked.put(
          node.id().toString(),
          node.canBeAsked()
              ? inquiry.ask(node.id(), topic, arguments, type)
              : CompletableFuture.completedFuture(Optional.empty()));
    }
    Map<String, T> answers = new LinkedHashMap<>();
    List<String> missing = new ArrayList<>();
    asked.forEach((id, answer) ->
        answer
            .join()
            .map(visiblePart)
            .ifPresentOrElse(its -> answers.put(id, its), () -> missing.add(id)));
    return new Answers<>(answers, missing);
  }
}
