package com.example.helpdesk;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class HelpDeskApplication {
  public static void main(String[] args) {
    SpringApplication.run(HelpDeskApplication.class, args);
  }
}
