package dev.quoin.kv.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.annotation.JsonDeserialize;

/** The classes whose getters {@link JsonCodec} refuses, and the similar ones that lose nothing. */
class LostPropertiesTest {
  /** What Lombok's {@code @Getter} and Kotlin's {@code val} generate. */
  static class Door {
    boolean isLocked;

    public boolean isLocked() {
      return isLocked;
    }
  }

  /** What Lombok's {@code @Data} and Kotlin's {@code var} generate. */
  static class WithSetter extends Door {
    public void setLocked(boolean locked) {
      isLocked = locked;
    }
  }

  static class WithCreator extends Door {
    @JsonCreator
    WithCreator(@JsonProperty("locked") boolean locked) {
      isLocked = locked;
    }
  }

  static class ReadOnly extends Door {
    @Override
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public boolean isLocked() {
      return isLocked;
    }
  }

  @JsonIgnoreProperties(value = "locked", allowGetters = true)
  static class Excluded extends Door {}

  static class Inherited extends Door {}

  static class Price {
    long cents;

    public double getAmount() {
      return cents / 100.0;
    }
  }

  /** Jackson sets the private field, but the class still has no setter. */
  static class NamedPrice extends Price {
    private String name = "tea";

    public String getName() {
      return name;
    }
  }

  @JsonDeserialize(builder = Stamped.Builder.class)
  static final class Stamped {
    private final long stamp;

    Stamped(long stamp) {
      this.stamp = stamp;
    }

    public long getStamp() {
      return stamp;
    }

    @JsonIgnoreProperties("stamp")
    static final class Builder {
      Stamped build() {
        return new Stamped(0);
      }
    }
  }

  static class Computed {
    public Set<String> tags = new LinkedHashSet<>(List.of("z", "a", "m"));
    final Object lock = new Object();
    transient boolean isNew;
    @Nullable String cached;

    public long getAge() {
      return System.nanoTime();
    }

    public String getLabel() {
      if (cached == null) {
        cached = tags.size() + " tags";
      }
      return cached;
    }

    public String[] getTagArray() {
      return tags.toArray(String[]::new);
    }

    public String getSummary() {
      return String.join(",", tags);
    }

    public boolean isNew() {
      return isNew;
    }
  }

  /** Each getter returns something else in a copy, but none returns data of its own. */
  static class Derived {
    public Set<String> tags = new LinkedHashSet<>(List.of("z", "a", "m"));

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    @Nullable String password;

    @Nullable Derived parent;
    @Nullable String cachedLabel;
    int hash;

    public boolean isPasswordSet() {
      return password != null;
    }

    public boolean isRoot() {
      return parent == null;
    }

    public String getLabel() {
      if (cachedLabel == null) {
        cachedLabel = String.join(",", tags);
      }
      return cachedLabel;
    }
  }

  static class Latch {
    public String name = "front";
    final AtomicBoolean state = new AtomicBoolean();

    public boolean isLocked() {
      return state.get();
    }
  }

  /** Jackson sets both private fields, because they have getters. */
  static class Entity {
    private String id = "7";
    private final List<Door> doors = new ArrayList<>();
    transient boolean isNew;
    final List<String> pendingEvents = new ArrayList<>();

    public String getId() {
      return id;
    }

    public List<Door> getDoors() {
      return doors;
    }

    public boolean isNew() {
      return isNew;
    }
  }

  /** Jackson calls only the methods of a builder that begin with "with". */
  @JsonDeserialize(builder = Gate.Builder.class)
  static class Gate {
    private final String name;
    private final boolean locked;

    Gate(String name, boolean locked) {
      this.name = name;
      this.locked = locked;
    }

    public String getName() {
      return name;
    }

    public boolean isLocked() {
      return locked;
    }

    public long getAge() {
      return System.nanoTime();
    }

    static class Builder {
      private String name = "";
      private boolean locked;

      public Builder withName(String value) {
        name = value;
        return this;
      }

      public Builder locked(boolean value) {
        locked = value;
        return this;
      }

      public Gate build() {
        return new Gate(name, locked);
      }
    }
  }

  record House(Set<Door> doors, Map<String, List<Door>> floors, @JsonIgnore @Nullable Door spare) {}

  record Flags(boolean isOn, Set<WithSetter> doors) {
    public boolean isOff() {
      return !isOn;
    }
  }

  private static <D extends Door> D locked(D door) {
    door.isLocked = true;
    return door;
  }

  private static <T> Bytes encode(Class<T> type, Object value) {
    return JsonCodec.of(type).encode(type.cast(value));
  }

  static List<Object> losing() {
    Price price = new Price();
    price.cents = 250;
    Price named = new NamedPrice();
    named.cents = 250;
    Door door = locked(new Door());
    Latch latch = new Latch();
    latch.state.set(true);
    Entity entity = new Entity();
    entity.getDoors().add(door);
    return List.of(
        entity,
        new Gate("front", true),
        door,
        latch,
        locked(new Inherited()),
        locked(new ReadOnly()),
        locked(new Excluded()),
        price,
        named,
        new House(Set.of(new Door(), door), Map.of(), null),
        new House(Set.of(), Map.of("first", List.of(door, door)), null));
  }

  static List<Object> keeping() {
    Computed computed = new Computed();
    computed.isNew = true;
    Derived derived = new Derived();
    derived.password = "secret";
    derived.parent = new Derived();
    derived.hash = 7;
    Entity entity = new Entity();
    entity.id = "8";
    entity.isNew = true;
    entity.pendingEvents.add("created");
    return List.of(
        entity,
        new Gate("front", false),
        new Stamped(5),
        new Door(),
        locked(new WithSetter()),
        new WithCreator(true),
        new ReadOnly(),
        new Excluded(),
        computed,
        derived,
        new House(Set.of(new Door()), Map.of(), locked(new Door())),
        new Flags(true, Set.of(new WithSetter(), locked(new WithSetter()))));
  }

  @ParameterizedTest
  @MethodSource("losing")
  void valueThatWouldLoseAPropertyIsRefused(Object value) {
    assertThatThrownBy(() -> encode(value.getClass(), value))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("the property " + (value instanceof Price ? "amount" : "locked"));
  }

  @ParameterizedTest
  @MethodSource("keeping")
  void valueThatLosesNothingUnintendedIsStored(Object value) {
    assertThat(encode(value.getClass(), value).toUtf8()).startsWith("{");
  }

  @Test
  void mapperThatSeesTheFieldKeepsIt() {
    Codec<Door> codec =
        JsonCodec.of(
            Door.class,
            JsonCodec.mapperBuilder()
                .changeDefaultVisibility(
                    it -> it.withVisibility(PropertyAccessor.FIELD, Visibility.ANY))
                .build());
    assertThat(codec.decode(codec.encode(locked(new Door()))).isLocked()).isTrue();
  }
}
