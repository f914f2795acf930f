package dev.rondo.cluster.network.netty;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

/**
 * Netty's epoll handler without a bug that has existed since 4.2.13 (still in 4.2.21).
 *
 * <p>When a channel waits for no event for a moment, Netty removes its socket from epoll and does
 * not add it again. The next change fails with "No such file or directory", and the connection is
 * lost. That happens when a client closes its sending side while its requests run, and when a peer
 * closes while it is not read from. This class keeps such a socket in epoll, where only errors are
 * reported, once.
 */
public final class CorrectedEpoll implements IoHandler {
  private final IoHandler epoll;

  private CorrectedEpoll(IoHandler epoll) {
    this.epoll = epoll;
  }

  /** Creates the handlers of an event loop group; only where epoll is available. */
  public static IoHandlerFactory newFactory() {
    IoHandlerFactory factory = EpollIoHandler.newFactory();
    return executor -> new CorrectedEpoll(factory.newHandler(executor));
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new Registration(epoll.register(handle));
  }

  private record Registration(IoRegistration registration) implements IoRegistration {
    /** Edge-triggered without any event: epoll then reports errors only, and once. */
    private static final EpollIoOps ERRORS_ONCE = EpollIoOps.EPOLLET;

    @Override
    public long submit(IoOps events) {
      return registration.submit(events.equals(EpollIoOps.NONE) ? ERRORS_ONCE : events);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // as Netty declares it
    public <T> T attachment() {
      return registration.attachment();
    }

    @Override
    public boolean isValid() {
      return registration.isValid();
    }

    @Override
    public boolean cancel() {
      return registration.cancel();
    }
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return epoll.isCompatible(handleType);
  }
}
