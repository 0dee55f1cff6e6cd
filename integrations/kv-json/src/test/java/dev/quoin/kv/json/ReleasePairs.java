package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;

/** Classes as an older and a newer release would declare them, for {@link RewriteSearchTest}. */
final class ReleasePairs {
  private ReleasePairs() {}

  /** An object with a number that both releases know, a text that only one knows, and a child. */
  interface Part<T> {
    int shared();

    @Nullable String own();

    T child();
  }

  interface Factory {
    Part<?> create(int shared, @Nullable String own, Object child);
  }

  record Declared(Class<?> type, Factory factory) {}

  record Pair(Declared older, Declared newer) {}

  static final List<Pair> ALL =
      List.of(
          pair(Plain.class, Plain::new, Sparse.class, Sparse::new),
          pair(Sparse.class, Sparse::new, Built.class, Built::new),
          pair(
              Named.class,
              (shared, own, child) -> new Named<>(shared, null, child),
              Renamed.class,
              Renamed::new),
          pair(
              Named.class,
              (shared, own, child) -> new Named<>(shared, null, child),
              Defaulted.class,
              (shared, own, child) -> new Defaulted<>(shared, child, null)),
          pair(Payment.class, Card::new, Tender.class, BrandedCard::new),
          pair(Tender.class, BrandedCard::new, Means.class, IssuedCard::of));

  /** Is kept out of lists and sets, which count as changed if a getter in them varies. */
  static final Pair UNORDERED = pair(Bag.class, Bag::new, NotedBag.class, NotedBag::new);

  private static Pair pair(Class<?> older, Factory ofOlder, Class<?> newer, Factory ofNewer) {
    return new Pair(new Declared(older, ofOlder), new Declared(newer, ofNewer));
  }

  record Plain<T>(int shared, @Nullable String own, T child) implements Part<T> {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Sparse<T>(int shared, @JsonProperty("note") @Nullable String own, T child)
      implements Part<T> {}

  @JsonDeserialize(builder = Builder.class)
  record Built<T>(int shared, @Nullable String own, T child) implements Part<T> {}

  @JsonPOJOBuilder
  static final class Builder<T> {
    @JsonProperty int shared;
    @JsonProperty @Nullable String own;
    @JsonProperty T child;

    Built<T> build() {
      return new Built<>(shared, own, child);
    }
  }

  /** Never sets the property that {@link Renamed} reads as an alias, which would change that. */
  record Named<T>(int shared, @Nullable String name, T child) implements Part<T> {
    @Override
    public @Nullable String own() {
      return null;
    }
  }

  record Renamed<T>(int shared, @JsonAlias("name") @Nullable String own, T child)
      implements Part<T> {}

  /** Decoding adds a status, so a list that holds this counts as changed once. */
  record Defaulted<T>(int shared, T child, @Nullable String status) implements Part<T> {
    Defaulted {
      status = status == null ? "new" : status;
    }

    @Override
    public @Nullable String own() {
      return null;
    }
  }

  /** Has no {@code hashCode}, so each decoding orders a set of these differently. */
  static final class Item {
    public int number;

    static Set<Item> two() {
      Item second = new Item();
      second.number = 1;
      return Set.of(new Item(), second);
    }
  }

  record Bag<T>(int shared, @Nullable String own, T child, Set<Item> items) implements Part<T> {
    Bag(int shared, @Nullable String own, T child) {
      this(shared, own, child, Item.two());
    }

    public int getFirst() {
      return items.iterator().next().number;
    }
  }

  record NotedBag<T>(
      int shared, @JsonProperty("note") @Nullable String own, T child, Set<Item> items)
      implements Part<T> {
    NotedBag(int shared, @Nullable String own, T child) {
      this(shared, own, child, Item.two());
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment<T> extends Part<T> {}

  record Card<T>(int shared, @Nullable String own, T child) implements Payment<T> {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = BrandedCard.class, name = "card"))
  interface Tender<T> extends Part<T> {}

  /** Its own text repeats the name of the type property. */
  record BrandedCard<T>(int shared, @JsonProperty("type") @Nullable String own, T child)
      implements Tender<T> {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = IssuedCard.class, name = "card"))
  interface Means<T> extends Part<T> {}

  /** Has fields instead of a constructor. */
  static final class IssuedCard<T> implements Means<T> {
    public int shared;
    public @Nullable String issuer;
    public T child;

    static <T> IssuedCard<T> of(int shared, @Nullable String issuer, T child) {
      IssuedCard<T> card = new IssuedCard<>();
      card.shared = shared;
      card.issuer = issuer;
      card.child = child;
      return card;
    }

    @Override
    public int shared() {
      return shared;
    }

    @Override
    public @Nullable String own() {
      return issuer;
    }

    @Override
    public T child() {
      return child;
    }
  }
}
