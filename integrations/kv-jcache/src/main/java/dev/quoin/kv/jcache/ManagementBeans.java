package dev.quoin.kv.jcache;

import dev.quoin.kv.internal.text.Escapes;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.management.CacheMXBean;
import javax.cache.management.CacheStatisticsMXBean;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;

/** Registers the MXBeans of a cache under the names that the specification defines. */
final class ManagementBeans {
  private final Cache<?, ?> cache;

  /** Only these may be unregistered: managers with different class loaders use the same names. */
  private final Set<String> registered = new HashSet<>();

  ManagementBeans(Cache<?, ?> cache) {
    this.cache = cache;
  }

  void showStatistics(Statistics statistics, boolean isShown) {
    show(
        "CacheStatistics",
        new StandardMBean(statistics, CacheStatisticsMXBean.class, true),
        isShown);
  }

  void showConfiguration(CompleteConfiguration<?, ?> configuration, boolean isShown) {
    show(
        "CacheConfiguration",
        new StandardMBean(new ConfigurationBean(configuration), CacheMXBean.class, true),
        isShown);
  }

  private synchronized void show(String type, StandardMBean bean, boolean isShown) {
    if (isShown == registered.contains(type)) {
      return;
    }
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name =
          new ObjectName(
              "javax.cache:type=%s,CacheManager=%s,Cache=%s"
                  .formatted(
                      type,
                      sanitize(cache.getCacheManager().getURI().toString()),
                      sanitize(cache.getName())));
      if (!isShown) {
        registered.remove(type);
        server.unregisterMBean(name);
      } else if (!server.isRegistered(name)) {
        server.registerMBean(bean, name);
        registered.add(type);
      }
    } catch (JMException e) {
      throw new CacheException(
          "Cannot update the MBeans of cache " + Escapes.of(cache.getName()), e);
    }
  }

  private static String sanitize(String value) {
    return value.replaceAll("[,:=\n*?\"]", ".");
  }

  private record ConfigurationBean(CompleteConfiguration<?, ?> configuration)
      implements CacheMXBean {
    @Override
    public String getKeyType() {
      return configuration.getKeyType().getName();
    }

    @Override
    public String getValueType() {
      return configuration.getValueType().getName();
    }

    @Override
    public boolean isReadThrough() {
      return configuration.isReadThrough();
    }

    @Override
    public boolean isWriteThrough() {
      return configuration.isWriteThrough();
    }

    @Override
    public boolean isStoreByValue() {
      return configuration.isStoreByValue();
    }

    @Override
    public boolean isStatisticsEnabled() {
      return configuration.isStatisticsEnabled();
    }

    @Override
    public boolean isManagementEnabled() {
      return configuration.isManagementEnabled();
    }
  }
}
