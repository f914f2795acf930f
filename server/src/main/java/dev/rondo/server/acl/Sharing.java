package dev.rondo.server.acl;

import dev.rondo.storage.Completion;
import org.slf4j.LoggerFactory;

/** Makes changes of users durable, and sends them to other nodes. */
@FunctionalInterface
public interface Sharing {
  /** On a node alone, users are kept by ACL SAVE and CONFIG REWRITE. */
  Sharing NONE = done -> done.success(true);

  /** For a change that is answered already; a failure is logged. */
  Completion<Boolean> UNANSWERED =
      new Completion<>() {
        @Override
        public void success(Boolean done) {}

        @Override
        public void failure(Throwable cause) {
          LoggerFactory.getLogger(Sharing.class)
              .error("a change of users was not saved and did not reach the other nodes", cause);
        }
      };

  /**
   * To be called after a change.
   *
   * @param done is called, on any thread, when the change is on disk and the other live nodes have
   *     it
   */
  void publish(Completion<Boolean> done);
}
