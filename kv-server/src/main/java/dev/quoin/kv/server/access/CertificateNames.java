package dev.quoin.kv.server.access;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Extracts the user name from a client certificate's subject. */
final class CertificateNames {
  private CertificateNames() {}

  /** Returns the common name in a subject like {@code CN=alice,O=Example}, or "" if absent. */
  static String name(String subject) {
    try {
      // LdapName lists the most specific component last.
      String name = "";
      for (Rdn part : new LdapName(subject).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          name = String.valueOf(part.getValue());
        }
      }
      return name;
    } catch (InvalidNameException e) {
      return "";
    }
  }
}
