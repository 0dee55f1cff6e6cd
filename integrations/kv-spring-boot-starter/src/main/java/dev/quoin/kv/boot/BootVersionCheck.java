package dev.quoin.kv.boot;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Refuses Spring Boot 3. The application would start, but without the store's health indicator,
 * whose interface is in another package there.
 */
final class BootVersionCheck
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final int MIN_MAJOR = 4;

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    String version = SpringBootVersion.getVersion();
    if (Integer.parseInt(version.substring(0, version.indexOf('.'))) < MIN_MAJOR) {
      throw new StartupException(
          "Quoin's starter needs Spring Boot 4, but the application has " + version + ".",
          "Upgrade the application to Spring Boot 4.",
          null);
    }
  }
}
