<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.apogeemq.spring</groupId>
        <artifactId>applications</artifactId>
        <version>1</version>
    </parent>

    <artifactId>starter23</artifactId>

    <properties>
        <application.package>starter</application.package>
    </properties>

    <dependencies>
        <dependency>
            <!-- With the starter's own client, sendAndReceive gives up at once. -->
            <groupId>org.apache.rocketmq</groupId>
            <artifactId>rocketmq-client</artifactId>
            <version>5.5.1</version>
        </dependency>
        <dependency>
            <groupId>org.apache.rocketmq</groupId>
            <artifactId>rocketmq-spring-boot-starter</artifactId>
            <version>2.3.6</version>
        </dependency>
    </dependencies>
</project>
