package dev.rondo.cluster.network.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CommitGatesTest {
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(2, LocalIoHandler.newFactory());
  private final EventLoopGroup gossipGroup =
      new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
  private final EventLoop gossip = gossipGroup.next();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  /** Like a store, it reports a failure only once to a thread. */
  private final AtomicBoolean hasFailure = new AtomicBoolean(true);

  private final CommitGates gates = new CommitGates(loops, gossip, this::commit);

  private Store.Commit commit(Store.CommitListener listener) {
    if (hasFailure.getAndSet(false)) {
      throw StoreException.io("the disk failed", new IOException("bad sector"));
    }
    return Store.Commit.DONE;
  }

  private final class Reply implements CommitGate.Sender, CommitGate.Held, Iterations.Departure {
    @Override
    public void seal() {}

    @Override
    public boolean needsCommit() {
      return true;
    }

    @Override
    public CommitGate.Held hold() {
      return this;
    }

    @Override
    public void leave() {
      events.add("sent");
    }

    @Override
    public void drop() {
      events.add("dropped");
    }
  }

  @AfterEach
  void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    gossipGroup.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void failedCommitDropsAllThatALoopHasForClientsAndNodes() throws InterruptedException {
    EventLoop loop = loops.next();

    loop.execute(() -> {
      gates.of(loop).enter(new Reply());
      gates.atEnd(new Reply());
      gates.of(loop).enter(new Reply());
    });

    assertThat(List.of(events.take(), events.take(), events.take())).containsOnly("dropped");
  }

  @Test
  void failedCommitDropsAReplyThatEntersJustBeforeIt() throws InterruptedException {
    EventLoop loop = loops.next();

    loop.execute(() -> gates.beforeCommit(() -> gates.of(loop).enter(new Reply())));

    assertThat(events.take()).isEqualTo("dropped");
  }

  @Test
  void onlyTheLoopsForClientsHaveNumbers() {
    Callable<Integer> number = gates::currentLoop;

    assertThat(Stream.of(loops.next(), loops.next(), gossip))
        .map(loop -> loop.submit(number).syncUninterruptibly().getNow())
        .containsExactly(0, 1, Iterations.NO_LOOP);
  }
}
