package dev.quoin.kv.jcache;

import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.hibernate.Version;
import org.hibernate.boot.Metadata;
import org.hibernate.cache.jcache.internal.JCacheAccessImpl;
import org.hibernate.cache.spi.QueryResultsCache;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.support.DirectAccessRegionTemplate;
import org.hibernate.cache.spi.support.DomainDataRegionTemplate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.MappingMetamodel;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.SoftDeleteMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.CustomType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@linkplain EntityShapes shapes} of a session factory from its persisters, which
 * decide the position, type and column of each cached property, including those that no class
 * declares.
 */
final class HibernateMappings {
  private final MappingMetamodel model;
  private final @Nullable QueryResultsCache queries;
  private final Map<String, String> restrictions;
  private final IdentityHashMap<QuoinCache<?, ?>, Map<String, String>> shapes =
      new IdentityHashMap<>();

  HibernateMappings(SessionFactoryImplementor factory, Map<String, String> restrictions) {
    this.model = factory.getMappingMetamodel();
    this.queries = factory.getCache().getDefaultQueryResultsCache();
    this.restrictions = restrictions;
  }

  /** Returns what selects and orders rows, by entity and role. Persisters do not show all of it. */
  static Map<String, String> restrictions(Metadata metadata) {
    Map<String, String> sql = new HashMap<>();
    for (var it : metadata.getEntityBindings()) {
      List<@Nullable String> clauses =
          Arrays.asList(
              it.getWhere(), it.getDiscriminatorValue(), query(metadata, it.getLoaderName()));
      sql.put(it.getEntityName(), clauses.toString());
    }
    for (var it : metadata.getCollectionBindings()) {
      List<@Nullable String> clauses =
          Arrays.asList(
              it.getWhere(),
              it.getOrderBy(),
              it.getManyToManyWhere(),
              it.getManyToManyOrdering(),
              query(metadata, it.getLoaderName()));
      sql.put(it.getRole(), clauses.toString());
    }
    return sql;
  }

  private static @Nullable String query(Metadata metadata, @Nullable String name) {
    if (name == null) {
      return null;
    }
    var sql = metadata.getNamedNativeQueryMapping(name);
    var hql = metadata.getNamedHqlQueryMapping(name);
    return sql != null ? sql.getSqlQueryString() : hql != null ? hql.getHqlString() : name;
  }

  /** Gives each of Quoin's caches the shapes of what the factory keeps in it. */
  void report() {
    model.forEachEntityDescriptor(entity -> {
      add(entity.getCacheAccessStrategy(), entity.getEntityName(), () -> describe(entity));
      add(entity.getNaturalIdCacheAccessStrategy(), entity.getEntityName(), () -> describe(entity));
    });
    model.forEachCollectionDescriptor(collection ->
        add(collection.getCacheAccessStrategy(), collection.getRole(), () -> describe(collection)));
    shapes.forEach((cache, byName) -> {
      // With plain IDs as keys, an entry names only its region.
      byName.putIfAbsent(cache.getName(), ObjectKeys.digest(byName));
      cache.shapes().addAll(byName);
    });
    if (queries != null
        && queries.getRegion() instanceof DirectAccessRegionTemplate region
        && region.getStorageAccess() instanceof JCacheAccessImpl storage
        && storage.getUnderlyingCache() instanceof QuoinCache<?, ?> cache) {
      cache.shapes().addFactory(shapeOfAll());
    }
  }

  /** A query can select any entity, also one that is not cached itself. */
  private String shapeOfAll() {
    Map<String, String> all = new TreeMap<>();
    model.forEachEntityDescriptor(
        entity -> all.put(entity.getEntityName(), shape(entity.getEntityName(), describe(entity))));
    model.forEachCollectionDescriptor(collection ->
        all.put(collection.getRole(), shape(collection.getRole(), describe(collection))));
    return ObjectKeys.digest(all);
  }

  private void add(@Nullable CachedDomainDataAccess access, String name, Supplier<Object> mapping) {
    if (access != null
        && access.getRegion() instanceof DomainDataRegionTemplate region
        && region.getCacheStorageAccess() instanceof JCacheAccessImpl storage
        && storage.getUnderlyingCache() instanceof QuoinCache<?, ?> cache) {
      shapes.computeIfAbsent(cache, _ -> new HashMap<>()).put(name, shape(name, mapping.get()));
    }
  }

  private String shape(String name, Object mapping) {
    return ObjectKeys.digest(
        Arrays.asList(Version.getVersionString(), restrictions.get(name), mapping));
  }

  private Object describe(EntityPersister entity) {
    List<@Nullable Object> facts = new ArrayList<>();
    facts.add(entity.getRootEntityName());
    facts.add(entity.getNaturalIdentifierProperties());
    facts.add(describe(entity.getIdentifierType()));
    facts.add(describe(entity.getPropertyNames(), entity.getPropertyTypes()));
    facts.add(columns(entity.getIdentifierMapping()));
    facts.add(columnName(entity.getRootEntityDescriptor().getSoftDeleteMapping()));
    entity.forEachAttributeMapping(attribute -> facts.add(columns(attribute)));
    return facts;
  }

  @SuppressWarnings("removal") // Hibernate itself caches collections by these types.
  private Object describe(CollectionPersister collection) {
    PluralAttributeMapping attribute = collection.getAttributeMapping();
    return Arrays.asList(
        describe(collection.getCollectionType()),
        describe(collection.getKeyType()),
        describe(collection.getElementType()),
        describe(collection.getIndexType()),
        describe(collection.getIdentifierType()),
        columns(attribute.getKeyDescriptor().getKeyPart()),
        columns(attribute.getElementDescriptor()),
        columns(attribute.getIndexDescriptor()),
        columnName(attribute.getSoftDeleteMapping()));
  }

  private Object describe(String[] names, Type[] types) {
    return List.of(names, Arrays.stream(types).map(this::describe).toList());
  }

  /** An association is cached as the ID of its target. */
  private Object describe(@Nullable Type type) {
    if (type == null) {
      return List.of();
    }
    Object details =
        switch (type) {
          case CompositeType parts -> describe(parts.getPropertyNames(), parts.getSubtypes());
          case EntityType target ->
              List.of(
                  target.getAssociatedEntityName(),
                  describe(
                      model
                          .getEntityDescriptor(target.getAssociatedEntityName())
                          .getIdentifierType()));
          case CustomType<?> custom -> custom.getUserType().getClass().getName();
          case BasicType<?> basic ->
              Arrays.asList(
                  basic.getJavaTypeDescriptor().getTypeName(),
                  basic.getJdbcType().getDefaultSqlTypeCode(),
                  constants(basic.getReturnedClass()),
                  basic.getValueConverter() instanceof JpaAttributeConverter<?, ?> converter
                      ? converter.getConverterJavaType().getTypeName()
                      : null);
          default -> List.of();
        };
    return List.of(type.getClass().getName(), type.getReturnedClass().getName(), details);
  }

  /** A column may hold an enum's ordinal, whereas the cache holds its name. */
  private static List<String> constants(Class<?> type) {
    return type.isEnum()
        ? Arrays.stream(type.getEnumConstants()).map(it -> ((Enum<?>) it).name()).toList()
        : List.of();
  }

  private static @Nullable String columnName(@Nullable SoftDeleteMapping deleted) {
    return deleted == null ? null : deleted.getColumnName();
  }

  private static Object columns(@Nullable ModelPart part) {
    List<Object> columns = new ArrayList<>();
    if (part != null) {
      part.forEachSelectable((_, column) ->
          columns.add(
              Arrays.asList(
                  column.getContainingTableExpression(),
                  column.getSelectionExpression(),
                  column.getCustomReadExpression())));
    }
    return columns;
  }
}
