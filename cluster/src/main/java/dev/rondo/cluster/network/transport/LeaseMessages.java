package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import java.util.List;

/** The messages that request and grant leases. */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public interface LeaseMessages {
  /** A request for leases, in its full or its short form. */
  sealed interface ForLeases extends Request {}

  /**
   * Requests and renews leases of slots. It names all slots that the sender has or wants: a lease
   * that it does not name is returned.
   *
   * @param incarnation the sender's incarnation
   * @param number the number of the leases: a hybrid time, higher than in all earlier requests
   * @param heard the number of the latest request whose reply the sender received; 0 for none
   * @param slots as {@code dev.rondo.cluster.placement.lease.SlotRuns} writes them
   * @param terms the terms of the leases that the sender holds
   */
  record LeaseRequest(
      long id, long incarnation, long number, long heard, byte[] slots, byte[] terms)
      implements ForLeases {
    static final Kind<LeaseRequest, MessageReader> KIND =
        new Kind<>(12, LeaseRequest::write, LeaseRequest::read);

    private void write(FieldWriter out) {
      out.varint(id).varint(incarnation).varint(number).varint(heard);
      if (terms.length == 0) {
        out.tail(slots);
      } else {
        out.varint(slots.length).tail(List.of(slots, terms));
      }
    }

    private static LeaseRequest read(MessageReader in) {
      return new LeaseRequest(
          in.varint(),
          in.varint(),
          in.varint(),
          in.varint(),
          in.hasNumber() ? in.part() : in.tail(),
          in.tail());
    }
  }

  /**
   * The reply to a {@link LeaseRequest}.
   *
   * @param after 0, or a hybrid time: some slots were refused because the number of the request was
   *     not higher than this
   * @param changed differs from that of the previous reply if another node may have written to a
   *     slot of the receiver since
   * @param slots the slots whose leases the sender grants
   */
  record LeaseReply(long id, long after, long changed, byte[] slots) implements Reply {
    static final Kind<LeaseReply, MessageReader> KIND =
        new Kind<>(
            13,
            (m, out) -> out.varint(m.id).varint(m.after).varint(m.changed).tail(m.slots),
            in -> new LeaseReply(in.varint(), in.varint(), in.varint(), in.tail()));
  }

  /**
   * A {@link LeaseRequest} without its slots and terms, which the receiver has.
   *
   * @param since all requests from this number on have had the same incarnation, slots and terms
   */
  record LeaseRenewal(long id, long incarnation, long number, long heard, long since)
      implements ForLeases {
    static final Kind<LeaseRenewal, MessageReader> KIND =
        new Kind<>(
            104,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.incarnation)
                    .varint(m.number)
                    .varint(m.heard)
                    .varint(m.since),
            in ->
                new LeaseRenewal(in.varint(), in.varint(), in.varint(), in.varint(), in.varint()));
  }

  /** Stands for the {@link LeaseReply} that grants all slots of a {@link LeaseRenewal}. */
  record LeasesRenewed(long id, long changed) implements Reply {
    static final Kind<LeasesRenewed, MessageReader> KIND =
        new Kind<>(
            105,
            (m, out) -> out.varint(m.id).varint(m.changed),
            in -> new LeasesRenewed(in.varint(), in.varint()));
  }

  /** Asks a member whether a write of an earlier term may still reach a replica through it. */
  record AskOpenWrites(long id, long epoch) implements Request {
    static final Kind<AskOpenWrites, MessageReader> KIND =
        new Kind<>(
            41,
            (m, out) -> out.varint(m.id).varint(m.epoch),
            in -> new AskOpenWrites(in.varint(), in.varint()));
  }

  /**
   * The reply to {@link AskOpenWrites}.
   *
   * @param slots the slots in which a write of an earlier term may still arrive
   */
  record OpenWrites(long id, byte[] slots) implements Reply {
    static final Kind<OpenWrites, MessageReader> KIND =
        new Kind<>(
            42,
            (m, out) -> out.varint(m.id).tail(m.slots),
            in -> new OpenWrites(in.varint(), in.tail()));
  }
}
