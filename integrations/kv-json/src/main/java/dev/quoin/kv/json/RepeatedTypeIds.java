package dev.quoin.kv.json;

import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.cfg.SerializerFactoryConfig;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.BeanSerializerFactory;
import tools.jackson.databind.ser.SerializerFactory;

/**
 * Writes a class that has a property named like its type ID, with that name twice. Jackson reads
 * such rows, but since 3.2 refuses to write them, so they could no longer be updated.
 */
final class RepeatedTypeIds extends BeanSerializerFactory {
  private static final long serialVersionUID = 1L;

  RepeatedTypeIds(SerializerFactoryConfig config) {
    super(config);
  }

  @Override
  public SerializerFactory withConfig(SerializerFactoryConfig config) {
    return new RepeatedTypeIds(config);
  }

  @Override
  protected void _verifyNoTypeIdPropertyConflict(
      SerializationContext context,
      BeanDescription.Supplier bean,
      List<BeanPropertyWriter> properties) {}
}
