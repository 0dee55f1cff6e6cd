package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import dev.quoin.kv.records.QueueMetrics;
import dev.quoin.kv.records.WorkQueue;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Publishes the metrics of the application's queues and tasks. As a post-processor, it sees each
 * store before any bean can start workers on it. Loaded only if Micrometer and {@code kv-records}
 * are present.
 */
final class ApplicationQueueMetrics implements BeanPostProcessor, DisposableBean {
  private static final Logger LOG = System.getLogger(ApplicationQueueMetrics.class.getName());

  private final QueueMetrics queues = new QueueMetrics();
  private final ObjectProvider<QuoinMetrics> metrics;

  ApplicationQueueMetrics(ObjectProvider<QuoinMetrics> metrics) {
    this.metrics = metrics;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof Kv kv) {
      bound().watch(kv);
    } else if (bean instanceof WorkQueue<?> queue) {
      try {
        bound().watch(queue);
      } catch (RuntimeException e) {
        // A test may have replaced the queue with a mock.
        LOG.log(Level.WARNING, "The queue in bean " + name + " has no metrics: " + e);
      }
    }
    return bean;
  }

  /** A post-processor is created before other beans, so it binds the registry on first use. */
  private QueueMetrics bound() {
    metrics.ifAvailable(store -> queues.bindTo(store.meters()));
    return queues;
  }

  @Override
  public void destroy() {
    queues.close();
  }
}
