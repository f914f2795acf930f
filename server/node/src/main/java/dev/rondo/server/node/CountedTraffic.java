package dev.rondo.server.node;

import dev.rondo.server.admin.metrics.ServerStatistics;
import dev.rondo.server.edge.net.Traffic;

/** Reports network bytes and connections to the statistics. */
record CountedTraffic(ServerStatistics statistics) implements Traffic {
  @Override
  public void received(int eventLoop, long bytes) {
    statistics.received(eventLoop, bytes);
  }

  @Override
  public void sent(int eventLoop, long bytes) {
    statistics.sent(eventLoop, bytes);
  }

  @Override
  public void connected() {
    statistics.connected();
  }

  @Override
  public void rejected() {
    statistics.rejected();
  }

  @Override
  public void queryLimitExceeded() {
    statistics.queryLimitExceeded();
  }

  @Override
  public void outputLimitExceeded() {
    statistics.outputLimitExceeded();
  }

  @Override
  public void evicted() {
    statistics.clientEvicted();
  }
}
