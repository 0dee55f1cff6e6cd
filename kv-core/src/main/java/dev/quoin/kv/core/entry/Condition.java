package dev.quoin.kv.core.entry;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import org.jspecify.annotations.Nullable;

/** The condition of a write on the entry's current version. Immutable. */
public sealed interface Condition {
  Condition ALWAYS = new Always();

  Condition ABSENT = new Absent();

  /** Returns whether the condition holds; {@code current} is null if the entry is absent. */
  boolean holds(@Nullable Version current);

  static Condition of(PutOptions options) {
    Version version = options.expectedVersion();
    if (version != null) {
      return new VersionIs(version);
    }
    return options.mustBeAbsent() ? ABSENT : ALWAYS;
  }

  static Condition of(DeleteOptions options) {
    Version version = options.expectedVersion();
    return version == null ? ALWAYS : new VersionIs(version);
  }

  record Always() implements Condition {
    @Override
    public boolean holds(@Nullable Version current) {
      return true;
    }
  }

  record Absent() implements Condition {
    @Override
    public boolean holds(@Nullable Version current) {
      return current == null;
    }
  }

  record VersionIs(Version version) implements Condition {
    @Override
    public boolean holds(@Nullable Version current) {
      return version.equals(current);
    }
  }
}
