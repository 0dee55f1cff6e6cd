package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TreeWalk;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.CompactionOutput;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a set of sealed segments (the victims) incrementally, in five phases:
 *
 * <ol>
 *   <li>Copy their live records to new segments in key order, by walking the latest trees. No write
 *       adds an entry for a victim, so the walk misses none.
 *   <li>Copy the tombstones that may still hide an older record. A tombstone is dropped if its key
 *       has a newer record, or if it is no newer than the birth sequence of every remaining
 *       segment, in which case no older record exists. Copies keep their sequence numbers, so they
 *       never override a concurrent write.
 *   <li>Install: sync the copies, then sync the log, so that the write that made a record obsolete
 *       is durable before that record is removed. Then add the copies to the manifest, which still
 *       lists the victims.
 *   <li>Switch the index entries that still point to the victims, a few at a time under the write
 *       lock. The trees receive these changes through the delta, like any other write.
 *   <li>Retire: remove the victims from the manifest. Their files are deleted or reused once they
 *       have no readers; see {@link SpareSegments}.
 * </ol>
 *
 * <p>A crash before the third phase leaves files that are not in the manifest. A crash after it
 * leaves two identical copies of each record. Likewise, a failed step aborts the round before the
 * fourth phase, and can be repeated from then on.
 */
final class CompactionRound {
  private static final int STEP_BYTES = 512 << 10;
  private static final int STEP_ENTRIES = 16 << 10;

  /** Number of index entries switched per acquisition of the write lock. */
  private static final int GROUP = 32;

  /** The same if overwritten records must be read from the disk before each acquisition. */
  private static final int COLD_GROUP = 1_024;

  private final CompactionContext context;
  private final List<Segment> victims;
  private final Set<Segment> victimSet;
  private final CompactionOutput output;
  private final long droppableSequence;

  private final Iterator<MmapTable> tables;
  private @Nullable TreeWalk walk;
  private int victimIndex;
  private int tombstoneOffset = SegmentHeader.BYTES;
  private Phase phase;
  private int outputIndex;
  private int retired;

  /** The victim that is being read. */
  private @Nullable Segment source;

  /** The first record that was copied, whose page shows whether the victims stay in memory. */
  private long firstCopied;

  private boolean lostInput;

  private int switchOffset = SegmentHeader.BYTES;

  private enum Phase {
    COPY,
    TOMBSTONES,
    INSTALL,
    SWITCH,
    RETIRE,
    ABORT,
    DONE
  }

  CompactionRound(CompactionContext context, List<Segment> victims, int segmentBytes) {
    long lastSequence = advanceBirthSequences(context);
    this.context = context;
    this.victims = victims;
    this.victimSet = new HashSet<>(victims);
    context.merger().current();
    this.tables = context.tables().all().iterator();
    this.output =
        new CompactionOutput(context.files(), context.roller(), segmentBytes, lastSequence);
    long birthSequence = Long.MAX_VALUE;
    for (Segment segment : context.segments().all()) {
      if (!victimSet.contains(segment)) {
        birthSequence = Math.min(birthSequence, segment.birthSequence());
      }
    }
    this.droppableSequence = birthSequence;
    this.phase =
        victims.stream().anyMatch(victim -> victim.live() != 0) ? Phase.COPY : Phase.TOMBSTONES;
  }

  /**
   * No tombstone so far hides a record of a segment without dead records. Returns the last sequence
   * number.
   */
  private static long advanceBirthSequences(CompactionContext context) {
    List<Segment> segments = context.segments().all();
    context.writeLock().lock();
    try {
      context.overwrites().settle();
      long lastSequence = context.log().lastSequence();
      for (Segment segment : segments) {
        if (segment.dead() == 0) {
          segment.setBirthSequence(lastSequence);
        }
      }
      return lastSequence;
    } finally {
      context.writeLock().unlock();
    }
  }

  List<Segment> victims() {
    return victims;
  }

  /** Returns the victims that may have caused the failure of a step. */
  List<Segment> suspects() {
    return source == null ? victims : List.of(source);
  }

  long written() {
    return output.written();
  }

  /** Makes the next step delete the output and end the round, unless the output is installed. */
  void abort() {
    if (phase == Phase.COPY || phase == Phase.TOMBSTONES || phase == Phase.INSTALL) {
      phase = Phase.ABORT;
    }
  }

  boolean isAborted() {
    return phase == Phase.ABORT;
  }

  /** Deletes the output segments, unless the manifest on disk may already list them. */
  private void discard() throws IOException {
    if (!context.manifest().isUncertain()) {
      context.segments().remove(output.segments());
      output.discard();
    }
  }

  /** Performs about a millisecond of work and returns whether more remains. */
  boolean step() throws IOException {
    if (phase == Phase.ABORT) {
      discard();
      return false;
    }
    context.log().checkWritable();
    switch (phase) {
      case COPY -> copy();
      case TOMBSTONES -> copyTombstones();
      case INSTALL -> install();
      case SWITCH -> switchOver();
      case RETIRE -> retire();
      case ABORT, DONE -> {}
    }
    MapFaults.surface(); // an unreadable record must not be mistaken for garbage
    if (phase == Phase.SWITCH) {
      // Otherwise the next scan would have to merge all the entries that the round has switched.
      context.merger().mergeIfDue();
    }
    return phase != Phase.DONE;
  }

  /** Returns whether the round was aborted because its victims did not stay in memory. */
  boolean hasLostInput() {
    return lostInput;
  }

  private boolean isInputEvicted() {
    Segment segment = firstCopied == 0 ? null : context.segments().at(firstCopied);
    int offset = Address.offset(firstCopied);
    return segment != null
        && context.files().coldReads().seesMisses()
        && !segment.isInMemory(offset, offset + 1)
        && RoundInput.canShrink(victims);
  }

  private void copy() throws IOException {
    if (isInputEvicted()) {
      lostInput = true;
      abort();
      return;
    }
    long until = output.written() + STEP_BYTES;
    for (int i = 0; i < STEP_ENTRIES && output.written() < until; i++) {
      long address = nextEntry();
      if (address == 0) {
        phase = Phase.TOMBSTONES;
        return;
      }
      Segment segment = context.segments().at(address);
      if (segment != null && victimSet.contains(segment)) {
        source = segment;
        firstCopied = firstCopied == 0 ? address : firstCopied;
        output.append(segment.read(Address.offset(address)));
      }
    }
  }

  private long nextEntry() {
    while (true) {
      long address = walk == null ? 0 : walk.next();
      if (address != 0 || (walk != null && !tables.hasNext())) {
        return address;
      }
      if (!tables.hasNext()) {
        return 0;
      }
      walk = new TreeWalk(context.merger()::latest, tables.next().id);
      walk.seek(null, 0, 0);
    }
  }

  private void copyTombstones() throws IOException {
    for (int i = 0; i < STEP_ENTRIES; i++) {
      if (victimIndex == victims.size()) {
        phase = Phase.INSTALL;
        return;
      }
      Segment victim = victims.get(victimIndex);
      source = victim;
      if (victim.tombstones() == 0
          || victim.lastSequence() <= droppableSequence
          || tombstoneOffset >= victim.limit()) {
        victimIndex++;
        tombstoneOffset = SegmentHeader.BYTES;
        continue;
      }
      // A corrupt header or key must not make the round drop a tombstone.
      long shape = victim.checkedShapeAt(tombstoneOffset);
      if (victim.isTombstone(tombstoneOffset)) {
        byte[] record = victim.read(tombstoneOffset);
        if (isNeeded(victim, tombstoneOffset)) {
          output.append(record);
        }
      }
      tombstoneOffset += RecordFormat.size(shape);
    }
  }

  private boolean isNeeded(Segment victim, int offset) {
    MmapTable table = context.tables().byId(RecordFormat.table(victim.shapeAt(offset)));
    if (table == null || victim.sequenceAt(offset) <= droppableSequence) {
      return false;
    }
    byte[] key = victim.keyAt(offset);
    long hash = KeyHash.of(key, 0, key.length, context.seed());
    return table.index.find(hash, key, 0, key.length) == 0;
  }

  private void install() throws IOException {
    source = null;
    output.finish();
    context.syncer().syncTo(context.log().appended());
    output.segments().forEach(context.segments()::add);
    context
        .manifest()
        .update(now -> {
          List<Manifest.SegmentEntry> all = new ArrayList<>();
          for (Segment segment : output.segments()) {
            int length = segment.limit();
            all.add(new Manifest.SegmentEntry(segment.id, true, length, length));
          }
          all.addAll(now.segments());
          return now.withSegments(all);
        });
    phase = Phase.SWITCH;
  }

  private void switchOver() {
    int left = STEP_ENTRIES / 16;
    while (left > 0) {
      if (outputIndex == output.segments().size()) {
        phase = Phase.RETIRE;
        return;
      }
      Segment copy = output.segments().get(outputIndex);
      if (switchOffset >= copy.limit()) {
        outputIndex++;
        switchOffset = SegmentHeader.BYTES;
      } else {
        int size = context.files().coldReads().isChecking() ? COLD_GROUP : GROUP;
        switchGroup(copy, size);
        left -= size;
      }
    }
  }

  private void switchGroup(Segment copy, int size) {
    int[] offsets = new int[size];
    int count = 0;
    int next = switchOffset;
    for (; count < size && next < copy.limit(); count++) {
      offsets[count] = next;
      next += RecordFormat.size(copy.shapeAt(next));
    }
    long[] hashes = new long[count];
    long[] from = new long[count];
    for (int i = 0; i < count; i++) {
      MmapTable table = context.tables().byId(RecordFormat.table(copy.shapeAt(offsets[i])));
      if (table != null && !copy.isTombstone(offsets[i])) {
        byte[] key = copy.keyAt(offsets[i]);
        hashes[i] = KeyHash.of(key, 0, key.length, context.seed());
        from[i] = table.index.find(hashes[i], key, 0, key.length);
      }
    }
    context.overwrites().trySettle(); // reads most of the records without the lock
    context.writeLock().lock();
    try {
      context.log().checkWritable();
      context.delta().makeRoom(count);
      context.overwrites().settle();
      for (int i = 0; i < count; i++) {
        switchEntry(copy, offsets[i], hashes[i], from[i]);
      }
      switchOffset = next;
    } finally {
      context.writeLock().unlock();
    }
  }

  private void switchEntry(Segment copy, int offset, long hash, long seen) {
    long shape = copy.shapeAt(offset);

    MmapTable table = context.tables().byId(RecordFormat.table(shape));
    if (table == null || table.isDropped() || copy.isTombstone(offset)) {
      return;
    }
    long from = seen;
    if (from == 0 || !table.index.pointsTo(hash, from)) {
      byte[] key = copy.keyAt(offset);
      from = table.index.find(hash, key, 0, key.length);
    }
    Segment old = from == 0 ? null : context.segments().at(from);
    if (old == null || !victimSet.contains(old)) {
      return;
    }
    if (old.sequenceAt(Address.offset(from)) == copy.sequenceAt(offset)) {
      long address = copy.address(offset);
      table.index.put(hash, address, from);
      context.delta().append(address, table.id, hash, false);
      context.delta().publish();
      copy.addLive(RecordFormat.size(shape));
      old.addLive(-RecordFormat.size(shape));
    }
  }

  private void retire() throws IOException {
    context.overwrites().trySettle();
    context.overwrites().settleWithLock();
    for (Segment victim : victims) {
      if (victim.live() != 0) {
        throw new IllegalStateException(
            "segment " + victim + " still has " + victim.live() + " live bytes after compaction");
      }
    }
    Set<Long> ids = new HashSet<>();
    victims.forEach(victim -> ids.add(victim.id));
    context
        .manifest()
        .update(now ->
            now.withSegments(
                now.segments().stream().filter(entry -> !ids.contains(entry.id())).toList()));
    context.merger().retire(victims);
    for (; retired < victims.size(); retired++) {
      context.files().retire(victims.get(retired));
    }
    phase = Phase.DONE;
  }
}
