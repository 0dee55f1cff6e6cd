package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import java.util.List;
import java.util.Map;

/** A replica of the catalog, whose only durable state is its last snapshot. */
final class CatalogMachine implements Machine {
  Catalog catalog = new Catalog();
  private Bytes snapshot = catalog.snapshot();

  @Override
  public List<CatalogResult> apply(List<Bytes> entries) {
    return entries.stream()
        .map(entry -> CatalogResult.decode(catalog.apply(catalog.appliedIndex() + 1, entry)))
        .toList();
  }

  @Override
  public int restart(boolean fromSnapshot) {
    snapshot = fromSnapshot ? catalog.snapshot() : snapshot;
    catalog = new Catalog();
    catalog.restore(snapshot);
    return (int) catalog.appliedIndex();
  }

  @Override
  public Map<?, ?> finish() {
    return Map.of("state", catalog.state(), "snapshot", catalog.snapshot());
  }

  @Override
  public void close() {}
}
