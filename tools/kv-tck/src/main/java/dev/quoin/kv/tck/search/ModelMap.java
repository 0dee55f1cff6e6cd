package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.TypedKeyspace;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The model of {@link TypedKeyspace#asMap}. The JDK derives most of its methods from these few. */
public final class ModelMap extends AbstractMap<Bytes, Bytes> {
  private final ModelDraft draft;
  private final String keyspace;
  private final Expiry expiry;

  public ModelMap(ModelDraft draft, String keyspace, Expiry expiry) {
    this.draft = draft;
    this.keyspace = keyspace;
    this.expiry = expiry;
  }

  @Override
  public @Nullable Bytes put(Bytes key, Bytes value) {
    Bytes before = get(key);
    draft.put(new Id(keyspace, key), value, expiry);
    return before;
  }

  @Override
  public void replaceAll(BiFunction<? super Bytes, ? super Bytes, ? extends Bytes> function) {
    forEach((key, value) -> put(key, function.apply(key, value)));
  }

  @Override
  public void clear() {
    draft.deleteRange(keyspace, KeyRange.all());
  }

  @Override
  public Set<Map.Entry<Bytes, Bytes>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return draft.within(keyspace, KeyRange.all()).size();
      }

      @Override
      public Iterator<Map.Entry<Bytes, Bytes>> iterator() {
        List<Stored> all = draft.within(keyspace, KeyRange.all());
        return new Iterator<>() {
          private int next;

          @Override
          public boolean hasNext() {
            return next < all.size();
          }

          @Override
          public Map.Entry<Bytes, Bytes> next() {
            Stored stored = all.get(next++);
            return Map.entry(stored.id().key(), stored.value());
          }

          @Override
          public void remove() {
            draft.delete(all.get(next - 1).id());
          }
        };
      }
    };
  }
}
