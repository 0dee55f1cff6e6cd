package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.catalog.CatalogState;
import java.util.List;

/**
 * The members of a group at a catalog epoch.
 *
 * @param since the first epoch known to have these members; requests from earlier epochs are
 *     rejected, because they might count an obsolete majority
 */
record MembersAtEpoch(Members members, long epoch, long since) {
  static final MembersAtEpoch NONE = new MembersAtEpoch(new Members(List.of(), List.of()), 0, 0);

  MembersAtEpoch next(CatalogState state, long group) {
    Members others = Members.of(state, group);
    return new MembersAtEpoch(
        others, state.epoch(), others.equals(members) ? since : state.epoch());
  }
}
