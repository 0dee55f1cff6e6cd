package com.example.helpdesk;

import com.example.helpdesk.Queues.Mail;
import dev.quoin.kv.records.PermanentFailureException;
import org.springframework.stereotype.Component;

/** Stands in for a mail server. */
@Component
class Mailer {
  void send(Mail mail) {
    if (!mail.to().contains("@")) {
      throw new PermanentFailureException("not an address: " + mail.to());
    }
    System.out.println("Mail to " + mail.to() + ": " + mail.text());
  }
}
