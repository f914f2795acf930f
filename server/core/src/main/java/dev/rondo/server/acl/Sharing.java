package dev.rondo.server.acl;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import org.slf4j.LoggerFactory;

/** Makes changes of users durable, and sends them to other nodes. */
@FunctionalInterface
public interface Sharing {
  /** For a single node, where only ACL SAVE and CONFIG REWRITE persist users. */
  Sharing NONE = done -> done.success(Done.DONE);

  /** For a change whose result no client waits for; a failure is logged. */
  Completion<Done> UNANSWERED =
      Completions.of(
          _ -> {},
          cause ->
              LoggerFactory.getLogger(Sharing.class)
                  .error(
                      "a change of users was not saved and did not reach the other nodes", cause));

  /**
   * To be called after a change.
   *
   * @param done is called, on any thread, when the change is on disk and the other live nodes have
   *     it
   */
  void publish(Completion<Done> done);
}
