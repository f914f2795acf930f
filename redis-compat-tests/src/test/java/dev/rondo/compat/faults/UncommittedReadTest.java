package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import dev.rondo.compat.support.LoopWatch;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * No reply shows a write that {@code kill -9} can still undo. With {@code appendfsync always} only
 * the commit thread writes the log, and a debugger stops that thread.
 */
class UncommittedReadTest {
  private static final int LOOPS = 4;

  private final List<RawClient> clients = new ArrayList<>();

  @AfterEach
  void close() {
    clients.forEach(RawClient::close);
  }

  private RawClient connect(RondoProcess node) {
    RawClient client = node.connect();
    clients.add(client);
    assertThat(client.call("ECHO", "connected").isError()).isFalse();
    return client;
  }

  @Test
  void onlyReadsOfOtherKeysPassACommitThatNeverEnds() throws Exception {
    RondoProcess.requirePackaged();
    int debugPort = RondoCluster.freePorts(1).getFirst();
    List<String> jvm = new ArrayList<>(RondoProcess.jvmOptions("512m"));
    jvm.add(LoopWatch.jvmOption(debugPort));
    try (RondoProcess node =
        RondoProcess.start(jvm, "--io-threads", "" + LOOPS, "--appendfsync", "always")) {
      RawClient writer = connect(node);
      writer.call("MSET", "session", "old", "other", "same");
      // one of each kind on every event loop
      List<RawClient> passing = Stream.generate(() -> connect(node)).limit(LOOPS).toList();
      List<RawClient> waiting = Stream.generate(() -> connect(node)).limit(2 * LOOPS).toList();
      suspendCommitThread(LoopWatch.attach(debugPort));

      writer.send("SET", "session", "new");
      awaitIterations(passing);
      for (int i = 0; i < waiting.size(); i++) {
        waiting
            .get(i)
            .sendRaw(i < LOOPS ? "GET session\r\nGET other\r\n" : "MGET other session\r\n");
      }
      awaitIterations(passing);
      assertThat(waiting).noneMatch(RawClient::hasReceived);
      assertThat(writer.hasReceived()).isFalse();

      node.kill9();
      node.restart();
      assertThat(connect(node).call("GET", "session")).isEqualTo(Reply.bulk("old"));
    }
  }

  /** The second round trip begins after the iteration that has read the earlier requests. */
  private static void awaitIterations(List<RawClient> onEachLoop) {
    for (int round = 0; round < 2; round++) {
      for (RawClient client : onEachLoop) {
        assertThat(client.call("GET", "other")).isEqualTo(Reply.bulk("same"));
      }
    }
  }

  /** Waits until the thread is idle, because otherwise it may hold a lock. */
  private static void suspendCommitThread(VirtualMachine node) {
    ThreadReference thread =
        node.allThreads().stream()
            .filter(each -> each.name().startsWith("rondo-commit"))
            .findFirst()
            .orElseThrow();
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          thread.suspend();
          boolean isIdle = thread.status() == ThreadReference.THREAD_STATUS_WAIT;
          if (!isIdle) {
            thread.resume();
          }
          return isIdle;
        });
  }
}
