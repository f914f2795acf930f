package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.async.Answers;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a client's administrative command on the other live nodes. */
public interface FanOut {
  /** For a single node, and for the commands that other nodes have sent. */
  FanOut NONE =
      new FanOut() {
        @Override
        public boolean reaches(CommandSpec spec) {
          return false;
        }

        @Override
        public void ask(Session session, byte[][] arguments, Consumer<Answers<String>> next) {
          next.accept(new Answers<>(Map.of(), Map.of()));
        }
      };

  /** Whether other nodes accept a command. Those of the previous release may not. */
  boolean reaches(CommandSpec spec);

  /**
   * Sends a command whose reply is a status, a number or a text.
   *
   * @param next runs on the session's event loop. It receives the replies without their RESP
   *     framing; an error reply is a failure. Nodes that are no longer live are left out
   */
  void ask(Session session, byte[][] arguments, Consumer<Answers<String>> next);
}
