package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.support.metadata.Item;
import dev.rondo.server.support.metadata.Items;
import dev.rondo.server.support.metadata.LegacyFormat;
import dev.rondo.server.support.metadata.Metadata;
import dev.rondo.server.support.metadata.Namespace;
import dev.rondo.server.support.metadata.Stamp;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Exchanges metadata with nodes of the previous release, in their seven messages. */
record LegacyMetadataExchange(Peers peers, Metadata metadata, MetadataTasks tasks)
    implements RequestHandlers.Feature {
  private static final String EVENTS = MonitoringSettings.NOTIFY_KEYSPACE_EVENTS.name();

  void push(List<NodeId> nodes, Items items, Runnable done) {
    List<ForwardRequest> requests = nodes.isEmpty() ? List.of() : pushRequests(items);
    Runnable rest = done;
    for (ForwardRequest request : requests) {
      Runnable next = rest;
      rest = () -> peers.tell(nodes, request, missed -> next.run());
    }
    rest.run();
  }

  private static List<ForwardRequest> pushRequests(Items items) {
    List<ForwardRequest> requests = new ArrayList<>();
    for (LegacyFormat format : LegacyFormat.values()) {
      if (!format.partOf(items).isEmpty()) {
        byte[] bytes = format.encode(items);
        requests.add(
            switch (format) {
              case USERS -> new ForwardRequest.Users(bytes);
              case FUNCTIONS -> new ForwardRequest.Libraries(bytes);
              case LOGBOOK -> new ForwardRequest.Logbook(bytes);
            });
      }
    }
    Item events = items.in(Namespace.TRANSIENT_SETTINGS).get(EVENTS);
    if (events != null && events.text() != null) {
      requests.add(new ForwardRequest.EventSetting(events.text(), events.time()));
    }
    return requests;
  }

  void pull(NodeId node, Completion<byte[]> done) {
    // the previous release does not pull these
    push(List.of(node), metadata.items().only(Namespace.TRANSIENT_SETTINGS::equals), () -> {});
    pull(node, List.of(LegacyFormat.values()).iterator(), done);
  }

  private void pull(NodeId node, Iterator<LegacyFormat> formats, Completion<byte[]> done) {
    LegacyFormat format = formats.next();
    Completion<byte[]> merged =
        formats.hasNext() ? Completions.then(done, nothing -> pull(node, formats, done)) : done;
    Completion<byte[]> answered = Completions.then(done, theirs -> merge(format, theirs, merged));
    tasks.run(
        () -> pullRequest(format),
        Completions.then(done, request -> peers.ask(node, request, Function.identity(), answered)));
  }

  private ForwardRequest pullRequest(LegacyFormat format) {
    String digest = format.digest(format.encode(metadata.items()));
    return switch (format) {
      case USERS -> new ForwardRequest.MissedUsers(digest);
      case FUNCTIONS -> new ForwardRequest.MissedLibraries(digest);
      case LOGBOOK -> new ForwardRequest.MissedLogbook(digest);
    };
  }

  private void merge(LegacyFormat format, byte[] theirs, Completion<byte[]> done) {
    tasks.merge(() -> theirs.length == 0 ? Items.EMPTY : format.decode(theirs), done);
  }

  private void answer(LegacyFormat format, String digest, Completion<byte[]> done) {
    tasks.run(
        () -> {
          byte[] own = format.encode(metadata.items());
          return format.digest(own).equals(digest) ? RequestHandlers.NOTHING : own;
        },
        done);
  }

  private static Items itemsOf(ForwardRequest.EventSetting message) {
    return Items.EMPTY.merge(
        Namespace.TRANSIENT_SETTINGS,
        Map.of(EVENTS, Item.of(new Stamp(message.time(), 0), message.setting())));
  }

  @Override
  public void addHandlers(RequestHandlers table) {
    table
        .on(
            ForwardRequest.Users.class,
            (at, m, done) -> merge(LegacyFormat.USERS, m.catalog(), done))
        .on(
            ForwardRequest.MissedUsers.class,
            (at, m, done) -> answer(LegacyFormat.USERS, m.digest(), done))
        .on(
            ForwardRequest.Libraries.class,
            (at, m, done) -> merge(LegacyFormat.FUNCTIONS, m.catalog(), done))
        .on(
            ForwardRequest.MissedLibraries.class,
            (at, m, done) -> answer(LegacyFormat.FUNCTIONS, m.digest(), done))
        .on(
            ForwardRequest.Logbook.class,
            (at, m, done) -> merge(LegacyFormat.LOGBOOK, m.catalog(), done))
        .on(
            ForwardRequest.MissedLogbook.class,
            (at, m, done) -> answer(LegacyFormat.LOGBOOK, m.digest(), done))
        .on(
            ForwardRequest.EventSetting.class,
            (at, m, done) -> tasks.merge(() -> itemsOf(m), done));
  }
}
