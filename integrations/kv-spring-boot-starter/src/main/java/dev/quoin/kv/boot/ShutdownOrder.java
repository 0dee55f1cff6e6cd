package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;

/**
 * Closes the store, the locks and the caches only after the executors and schedulers, which may
 * wait for jobs that use them. Spring knows of no such dependency, and would close the beans in the
 * reverse of the order in which it happened to create them.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {
  private final ConfigurableApplicationContext context;

  ShutdownOrder(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!event.getApplicationContext().equals(context)) {
      return;
    }
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    List<String> ours = new ArrayList<>();
    List<String> executors = new ArrayList<>();
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean instanceof Executor || bean instanceof TaskScheduler) {
        executors.add(name);
      } else if (bean instanceof Kv
          || ((bean instanceof AutoCloseable || bean instanceof DisposableBean)
              && bean.getClass().getName().startsWith(ShutdownOrder.class.getPackageName()))) {
        ours.add(name);
      }
    }
    // The application may have built its own Kv on an executor.
    ours.forEach(name -> executors.removeAll(List.of(beans.getDependenciesForBean(name))));
    ours.forEach(name -> executors.forEach(each -> beans.registerDependentBean(name, each)));
  }
}
