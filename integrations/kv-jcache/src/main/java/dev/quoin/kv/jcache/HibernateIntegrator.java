package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.internal.Internal;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;

/**
 * Reports the mappings of a session factory to its caches. Hibernate finds this class as a service
 * in every application that has the provider, whatever its version and its cache, so it must never
 * fail their start.
 */
@Internal
public final class HibernateIntegrator implements Integrator {
  /** Called by Hibernate. */
  public HibernateIntegrator() {}

  @Override
  public void integrate(
      Metadata metadata, BootstrapContext context, SessionFactoryImplementor factory) {
    runIfItLinks(() -> {
      Map<String, String> restrictions = HibernateMappings.restrictions(metadata);
      factory.addObserver(
          new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory created) {
              runIfItLinks(() -> new HibernateMappings(factory, restrictions).report());
            }
          });
    });
  }

  /** Hibernate 5 has no default for this method. */
  public void integrate(
      Metadata metadata,
      SessionFactoryImplementor factory,
      SessionFactoryServiceRegistry services) {}

  /** Hibernate 6 has no default for this method. */
  @Override
  public void disintegrate(
      SessionFactoryImplementor factory, SessionFactoryServiceRegistry services) {}

  private static void runIfItLinks(Runnable step) {
    try {
      step.run();
    } catch (LinkageError e) {
      // Hibernate has another version, or no JCache. A cache that lacks its mapping warns.
      Resources.LOG.log(System.Logger.Level.DEBUG, "Cannot ask Hibernate for its mappings", e);
    }
  }
}
